<script lang="ts">
  let { value, from, to, label }: { value: number; from: number; to: number; label: string } = $props();

  const part = $derived((Math.min(to, Math.max(from, value)) - from) / (to - from));
  /** If the range includes negative values, the bar starts at zero rather than at the left edge. */
  const zero = $derived(from < 0 ? -from / (to - from) : 0);
</script>

<span class="scale" role="img" aria-label={label}>
  <span
    class={['bar', { bad: value < 0 }]}
    style:left="{Math.min(part, zero) * 100}%"
    style:width="{Math.max(0.02, Math.abs(part - zero)) * 100}%"
  ></span>
  {#if zero > 0}<span class="zero"></span>{/if}
</span>

<style>
  .scale {
    position: relative;
    display: block;
    height: 0.5rem;
    background: var(--panel-deep);
    border: 1px solid var(--line);
  }
  .bar {
    position: absolute;
    inset-block: 0;
    background: light-dark(#2f7a55, #8ed3a4);
  }
  .bar.bad {
    background: var(--velvet);
  }
  .zero {
    position: absolute;
    inset-block: -3px;
    left: 50%;
    border-left: 1px solid var(--line-strong);
  }
</style>
