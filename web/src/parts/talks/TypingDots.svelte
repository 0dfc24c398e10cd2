<script lang="ts">
  // Somebody is typing.
</script>

<div class="dots"><span></span><span></span><span></span></div>

<style>
  .dots {
    display: flex;
    width: fit-content;
    gap: 0.375rem;
    padding: var(--s3) var(--s4);
    border-radius: var(--round-m);
    background: light-dark(var(--paper), var(--wall-high));
    box-shadow: 0 1px 2px var(--shade);
  }
  .dots span {
    width: 0.5rem;
    height: 0.5rem;
    border-radius: 50%;
    background: var(--ink-soft);
    animation: nod 1.1s var(--ease) infinite alternate;
  }
  .dots span:nth-child(2) {
    animation-delay: 180ms;
  }
  .dots span:nth-child(3) {
    animation-delay: 360ms;
  }
  @keyframes nod {
    from {
      transform: translateY(2px);
      opacity: 0.35;
    }
    to {
      transform: translateY(-2px);
    }
  }
</style>
