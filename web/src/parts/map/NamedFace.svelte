<script lang="ts">
  import Face from '../Face.svelte';

  /**
   * A face that shows its name on hover, or while the surrounding link has focus. `side` is in
   * pixels.
   */
  let { name, side, note }: { name: string; side: number; note?: string | undefined } = $props();
</script>

<span class="named">
  <Face {name} size="{side}px" />
  <span class="tag" aria-hidden="true"><bdi>{name}</bdi>{note ? `, ${note}` : ''}</span>
</span>

<style>
  .named {
    position: relative;
    display: block;
  }
  .tag {
    position: absolute;
    z-index: 3;
    bottom: calc(100% + var(--s1));
    left: 50%;
    translate: -50%;
    display: none;
    padding: 1px var(--s2);
    border-radius: var(--round-s);
    background: var(--map-ink);
    color: var(--map-land);
    font-size: var(--text-xs);
    white-space: nowrap;
    pointer-events: none;
  }
  .named:hover .tag,
  :global(:focus-visible) > .named .tag {
    display: block;
  }
</style>
