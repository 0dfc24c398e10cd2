<script lang="ts">
  import ChevronsRight from '@lucide/svelte/icons/chevrons-right';
  import Copy from '@lucide/svelte/icons/copy';
  import Check from '@lucide/svelte/icons/check';
  import GitBranch from '@lucide/svelte/icons/git-branch';
  import MessageSquarePlus from '@lucide/svelte/icons/message-square-plus';
  import Pencil from '@lucide/svelte/icons/pencil';
  import RefreshCw from '@lucide/svelte/icons/refresh-cw';
  import Trash2 from '@lucide/svelte/icons/trash-2';
  import Link from '@lucide/svelte/icons/link';
  import Ear from '@lucide/svelte/icons/ear';
  import NotebookPen from '@lucide/svelte/icons/notebook-pen';
  import Save from '@lucide/svelte/icons/save';
  import ScrollText from '@lucide/svelte/icons/scroll-text';
  import { copy } from '../../lib/talks/clipboard';
  import { anchorOf, type TalkLine } from '../../lib/talks/lines';
  import type { Action, Talk } from '../../lib/talks/talk.svelte';
  import { worlds } from '../../lib/worlds.svelte';
  import InstructionForm from './InstructionForm.svelte';
  import LineTool from './LineTool.svelte';
  import Versions from './Versions.svelte';

  interface Props {
    talk: Talk;
    line: TalkLine;
    /** All tools are shown; otherwise only those for getting another answer. */
    isOpen: boolean;
    /** A branch would not turn the player's values back, so saves take its place. */
    hasValues: boolean;
    /** Called for actions that need more than one press. */
    onwant: (what: 'edit' | 'delete' | 'saves' | 'knows' | 'recalled' | 'prompt') => void;
  }
  let { talk, line, isOpen, hasValues, onwant }: Props = $props();

  const isAway = $derived(talk.state !== 'live');
  const isHeld = $derived(isAway || talk.isBusy);
  const address = $derived(`${location.origin}${talk.path}#${anchorOf(line.id)}`);
  /** The text that is on the clipboard. */
  let copied = $state<string | null>(null);
  /** The button that opened the form for an instruction, or null while the form is closed. */
  let opener = $state<HTMLElement | null>(null);
  /** It is kept after sending, so that it can be tried again or refined. */
  let draft = $state('');

  /** The server keeps an answer that has changed a value once the player has gone on. A line doesn't say which of its actions did. */
  const isSettled = $derived(hasValues && line.hasAction && !worlds.isOperator && talk.lines.some(({ role, order }) => role === 'user' && order > line.order));

  const isTakingBack = (action: Action): boolean => ['delete', 'edit', 'regenerate', 'choose'].includes(action);
  const may = (action: Action): boolean => talk.state !== 'ended' && talk.allows(action, line) && !(isSettled && isTakingBack(action));
  const send = (type: 'regenerate' | 'continue' | 'branch') => () => talk.command({ type, line: line.id });
  const choose = (version: number) => talk.command({ type: 'choose', line: line.id, version });
  const copier = (text: string) => async () => (copied = (await copy(text)) ? text : null);

  function closeForm(): void {
    opener?.focus();
    opener = null;
  }

  function instruct(instruction: string): void {
    talk.command({ type: 'regenerate', line: line.id, instruction });
    closeForm();
  }
</script>

<div class={['tools', { open: isOpen }]} role="group" aria-label="Actions for this line">
  {#if line.versions && may('choose')}<Versions of="answer" {...line.versions} {isHeld} onchoose={choose} />{/if}
  {#if may('regenerate')}
    <LineTool Icon={RefreshCw} label="Another answer" onclick={send('regenerate')} isOff={isHeld} />
    <LineTool Icon={MessageSquarePlus} label="With an instruction" isPlain={!isOpen} isExpanded={opener !== null} onclick={(button) => (opener = opener ? null : button)} isOff={isHeld} />
  {/if}
  {#if isOpen}
    {#if may('continue')}<LineTool Icon={ChevronsRight} label="Continue" onclick={send('continue')} isOff={isHeld} />{/if}
    {#if may('edit')}<LineTool Icon={Pencil} label="Edit" onclick={() => onwant('edit')} isOff={isAway} />{/if}
    <LineTool Icon={copied === line.text ? Check : Copy} label={copied === line.text ? 'Copied' : 'Copy'} onclick={copier(line.text)} />
    <LineTool Icon={copied === address ? Check : Link} label={copied === address ? 'Link copied' : 'Copy a link'} onclick={copier(address)} />
    {#if may('branch') && hasValues}
      <LineTool Icon={Save} label="Save or load" onclick={() => onwant('saves')} />
    {:else if may('branch')}
      <LineTool Icon={GitBranch} label="Branch off here" onclick={send('branch')} isOff={isAway} />
    {/if}
    <LineTool Icon={Ear} label="Who knows this?" onclick={() => onwant('knows')} />
    {#if line.role === 'ai' && !line.isFallback}<LineTool Icon={NotebookPen} label="What was recalled?" onclick={() => onwant('recalled')} />{/if}
    {#if line.role === 'ai'}<LineTool Icon={ScrollText} label="Show the prompt" onclick={() => onwant('prompt')} />{/if}
    {#if may('delete')}<LineTool Icon={Trash2} label="Delete this line" onclick={() => onwant('delete')} isOff={isAway} />{/if}
  {/if}
</div>
{#if opener && may('regenerate')}<InstructionForm bind:text={draft} {isHeld} onsend={instruct} onclose={closeForm} />{/if}

<style>
  .tools {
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
</style>
