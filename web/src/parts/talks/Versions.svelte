<script lang="ts">
  import ChevronLeft from '@lucide/svelte/icons/chevron-left';
  import ChevronRight from '@lucide/svelte/icons/chevron-right';
  import LineTool from './LineTool.svelte';

  interface Props {
    of: 'answer' | 'greeting';
    count: number;
    /** From 0. */
    chosen: number;
    isHeld: boolean;
    onchoose: (version: number) => unknown;
  }
  let { of, count, chosen, isHeld, onchoose }: Props = $props();
</script>

<LineTool Icon={ChevronLeft} label="The previous {of}" onclick={() => onchoose(chosen - 1)} isOff={isHeld || chosen === 0} isPlain />
<span class="figure">{chosen + 1} of {count}</span>
<LineTool Icon={ChevronRight} label="The next {of}" onclick={() => onchoose(chosen + 1)} isOff={isHeld || chosen === count - 1} isPlain />
