<script lang="ts"></script>

<!--
  A small speech bubble beside the current speaker's face. The words themselves are in the column.
-->
<svg class="bubble" viewBox="0 0 34 26" aria-hidden="true">
  <path d="M9 1h16a8 8 0 0 1 0 18H13l-8 6 1.5-6.5A8.5 8.5 0 0 1 9 1Z" />
  <circle cx="10" cy="10" r="1.8" /><circle cx="17" cy="10" r="1.8" /><circle cx="24" cy="10" r="1.8" />
</svg>

<style>
  .bubble {
    position: absolute;
    z-index: 2;
    left: 72%;
    bottom: 72%;
    width: clamp(1.5rem, 46%, 3.25rem);
    fill: var(--paper-ink);
    pointer-events: none;
  }
  path {
    fill: var(--paper);
    stroke: var(--brass-bright);
    stroke-width: 1.5;
  }
</style>
