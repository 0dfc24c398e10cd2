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
  import Link from '@lucide/svelte/icons/link';
  import Ear from '@lucide/svelte/icons/ear';
  import type { Component } from 'svelte';
  import { copy } from '../../lib/talks/clipboard';
  import { anchorOf, type TalkLine } from '../../lib/talks/lines';
  import type { Action, Talk } from '../../lib/talks/talk.svelte';

  interface Props {
    talk: Talk;
    line: TalkLine;
    /** All tools are shown; otherwise only those for getting another answer. */
    isOpen: boolean;
    /** Called for actions that need more than one press. */
    onwant: (what: 'edit' | 'delete' | 'knows') => void;
  }
  let { talk, line, isOpen, onwant }: Props = $props();

  const isAway = $derived(talk.state !== 'live');
  const isHeld = $derived(isAway || talk.isBusy);
  const address = $derived(`${location.origin}${talk.path}#${anchorOf(line.id)}`);
  /** The text that is on the clipboard. */
  let copied = $state<string | null>(null);

  const may = (action: Action): boolean => talk.state !== 'ended' && talk.allows(action, line);
  const send = (type: 'regenerate' | 'continue' | 'branch') => () => talk.command({ type, line: line.id });
  const choose = (version: number) => () => talk.command({ type: 'choose', line: line.id, version });
  const copier = (text: string) => async () => (copied = (await copy(text)) ? text : null);
</script>

{#snippet tool(Icon: Component<{ size: number; 'aria-hidden': 'true' }>, label: string, onclick: () => unknown, isOff = false, isPlain = false)}
  <!-- A button that is disabled would lose the focus while its answer is written. -->
  <button type="button" title={isPlain ? label : undefined} aria-disabled={isOff} onclick={() => isOff || onclick()}>
    <Icon size={15} aria-hidden="true" /><span class:hidden-text={isPlain}>{label}</span>
  </button>
{/snippet}

<div class="tools" class:open={isOpen} role="group" aria-label="Do something with this line">
  {#if line.versions && may('choose')}
    {@const { count, chosen } = line.versions}
    {@render tool(ChevronLeft, 'The answer before', choose(chosen - 1), isHeld || chosen === 0, true)}
    <span class="figure">{chosen + 1} of {count}</span>
    {@render tool(ChevronRight, 'The next answer', choose(chosen + 1), isHeld || chosen === count - 1, true)}
  {/if}
  {#if may('regenerate')}{@render tool(RefreshCw, 'Another answer', send('regenerate'), isHeld)}{/if}
  {#if isOpen}
    {#if may('continue')}{@render tool(ChevronsRight, 'Continue', send('continue'), isHeld)}{/if}
    {#if may('edit')}{@render tool(Pencil, 'Edit', () => onwant('edit'), isAway)}{/if}
    {@render tool(copied === line.text ? Check : Copy, copied === line.text ? 'Copied' : 'Copy', copier(line.text))}
    {@render tool(copied === address ? Check : Link, copied === address ? 'Link copied' : 'Copy a link', copier(address))}
    {#if may('branch')}{@render tool(GitBranch, 'Branch off here', send('branch'), isAway)}{/if}
    {@render tool(Ear, 'Who knows this?', () => onwant('knows'))}
    {#if may('delete')}{@render tool(Trash2, 'Delete this line', () => onwant('delete'), isAway)}{/if}
  {/if}
</div>

<style>
  .tools,
  button {
    display: flex;
    flex-wrap: wrap;
    align-items: center;
  }
  .open {
    flex-basis: 100%;
    padding: var(--s1);
    border: 1px solid var(--line);
    border-radius: var(--round-m);
    background: var(--panel);
  }
  button {
    position: relative;
    gap: var(--s1);
    min-height: 2rem;
    padding-inline: var(--s2);
    border-radius: var(--round-s);
    color: var(--ink);
  }
  button:hover {
    background: color-mix(in srgb, var(--ink) 8%, transparent);
  }
  button[aria-disabled='true'] {
    cursor: not-allowed;
    opacity: 0.45;
  }
</style>
