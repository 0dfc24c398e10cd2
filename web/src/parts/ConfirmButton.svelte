<script lang="ts">
  import type { ComponentProps, Snippet } from 'svelte';
  import type { HTMLButtonAttributes } from 'svelte/elements';
  import Confirm from './Confirm.svelte';

  /** A button that destroys something, and asks first. */
  interface Props extends Omit<HTMLButtonAttributes, 'onclick'> {
    question: Pick<ComponentProps<typeof Confirm>, 'title' | 'text' | 'verb' | 'describeFailure'>;
    /** False while there is nothing to lose. Then it doesn't ask, and `drop` has to show its own errors. */
    asks?: boolean;
    drop: () => unknown;
    children: Snippet;
  }
  let { question, asks = true, drop, children, ...attributes }: Props = $props();

  let isAsking = $state(false);
</script>

<button type="button" class="button small" {...attributes} onclick={() => (asks ? (isAsking = true) : drop())}>{@render children()}</button>
{#if isAsking}<Confirm {...question} drop={async () => void (await drop())} onclose={() => (isAsking = false)} />{/if}
