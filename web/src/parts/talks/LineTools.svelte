<script lang="ts">
  import ChevronLeft from '@lucide/svelte/icons/chevron-left';
  import ChevronRight from '@lucide/svelte/icons/chevron-right';
  import ChevronsRight from '@lucide/svelte/icons/chevrons-right';
  import Copy from '@lucide/svelte/icons/copy';
  import Check from '@lucide/svelte/icons/check';
  import GitBranch from '@lucide/svelte/icons/git-branch';
  import Pencil from '@lucide/svelte/icons/pencil';
  import RefreshCw from '@lucide/svelte/icons/refresh-cw';
  import Trash2 from '@lucide/svelte/icons/trash-2';
  import type { Component } from 'svelte';
  import type { ChatLine } from '../../lib/chat/frames';
  import type { ChatTalk } from '../../lib/chat/talk.svelte';

  interface Props {
    talk: ChatTalk;
    line: ChatLine;
    onedit: () => void;
    ondelete: () => void;
  }
  let { talk, line, onedit, ondelete }: Props = $props();

  const isAway = $derived(talk.state !== 'live');
  /** The text that is on the clipboard. */
  let copied = $state<string | null>(null);

  const send = (type: 'regenerate' | 'continue' | 'branch') => () => talk.command({ type, line: line.id });
  const choose = (version: number) => () => talk.command({ type: 'choose', line: line.id, version });

  async function copy(): Promise<void> {
    try {
      await navigator.clipboard.writeText(line.text);
      copied = line.text;
    } catch {
      talk.failure = 'The browser does not let this page copy. Select the words, and copy them yourself.';
    }
  }
</script>

{#snippet tool(Icon: Component<{ size: number; 'aria-hidden': 'true' }>, label: string, onclick: () => unknown, disabled: boolean)}
  <button type="button" class="icon-button" aria-label={label} title={label} {onclick} {disabled}><Icon size={16} aria-hidden="true" /></button>
{/snippet}

<div class="tools" role="group" aria-label="Do something with this line">
  {#if line.versions}
    {@const { count, chosen } = line.versions}
    {@render tool(ChevronLeft, 'The answer before', choose(chosen - 1), isAway || talk.busy || chosen === 0)}
    <span class="soft figure version">{chosen + 1} of {count}</span>
    {@render tool(ChevronRight, 'The next answer', choose(chosen + 1), isAway || talk.busy || chosen === count - 1)}
  {/if}
  {@render tool(RefreshCw, 'Answer anew', send('regenerate'), isAway || talk.busy)}
  {#if line.role === 'ai' && !line.fallback}{@render tool(ChevronsRight, 'Continue', send('continue'), isAway || talk.busy)}{/if}
  {@render tool(Pencil, 'Edit', onedit, isAway)}
  {@render tool(copied === line.text ? Check : Copy, copied === line.text ? 'Copied' : 'Copy', copy, false)}
  {@render tool(GitBranch, 'Branch off here', send('branch'), isAway)}
  {@render tool(Trash2, 'Delete this line', ondelete, isAway)}
</div>

<style>
  .tools {
    display: flex;
    flex-wrap: wrap;
    align-items: center;
  }
  .icon-button {
    width: 2rem;
    height: 2rem;
  }
  .icon-button:disabled {
    opacity: 0.4;
  }
  .version {
    font-size: var(--text-xs);
  }
</style>
