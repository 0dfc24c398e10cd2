<script lang="ts">
  import type { Snippet } from 'svelte';

  interface Props {
    stage: Snippet;
    /** The column with the text. It has a fixed height and scrolls independently. */
    column: Snippet;
    /** The stage's height when it is above the column, as on a phone. */
    stageHeight?: string;
  }
  let { stage, column, stageHeight = 'clamp(12rem, 50svh - 15rem, 28rem)' }: Props = $props();
</script>

<div class="now" style:--stage-height={stageHeight}>
  <div class="floor">{@render stage()}</div>
  <div class="column">{@render column()}</div>
</div>

<style>
  .now {
    display: grid;
    grid-template: minmax(0, 1fr) / minmax(0, 1fr) clamp(22rem, 31vw, 38rem);
    height: 100%;
  }
  .floor,
  .column {
    position: relative;
    display: grid;
    grid-template: minmax(0, 1fr) / minmax(0, 1fr);
  }
  .column {
    background: var(--panel);
    border-left: 1px solid var(--line);
  }
  @media (width <= 60rem) {
    .now {
      grid-template: var(--stage-height) minmax(14rem, 1fr) / minmax(0, 1fr);
    }
    .column {
      border-left: 0;
      border-top: 1px solid var(--line);
    }
  }
</style>
