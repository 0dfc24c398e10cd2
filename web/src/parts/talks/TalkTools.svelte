<script lang="ts">
  import Ellipsis from '@lucide/svelte/icons/ellipsis';
  import LifeBuoy from '@lucide/svelte/icons/life-buoy';
  import NotebookPen from '@lucide/svelte/icons/notebook-pen';
  import { me } from '../../lib/me.svelte';
  import { describeError } from '../../lib/api/plain';
  import type { Acquaintance } from '../../lib/talks/acquaintance.svelte';
  import { ChatTalk } from '../../lib/talks/chat.svelte';
  import type { AnyTalk, Company } from '../../lib/talks/company';
  import AcquaintanceSheet from './AcquaintanceSheet.svelte';
  import CardButton from './CardButton.svelte';
  import HelpSheet from './HelpSheet.svelte';
  import PlayedTalkSheet from './PlayedTalkSheet.svelte';
  import TalkSheet from './TalkSheet.svelte';

  /** `acquaintance` is null in a mystery, and at a table, where each seat has its own notebook. */
  let { talk, company, acquaintance }: { talk: AnyTalk; company: Company; acquaintance: Acquaintance | null } = $props();

  let opened = $state<'acquaintance' | 'help' | 'talk' | 'played' | null>(null);
  const onclose = (): null => (opened = null);
  const notebook = $derived(me.isGuest ? 'Memory' : 'Memory and check-ins');

  async function openNotebook(): Promise<void> {
    try {
      if (talk instanceof ChatTalk) await talk.prepareNotebook();
      opened = 'acquaintance';
    } catch (error) {
      talk.failure = describeError(error);
    }
  }
</script>

<button type="button" class="icon-button help" aria-label="Crisis help" title="Crisis help: helplines for real emergencies and hard times" onclick={() => (opened = 'help')}>
  <LifeBuoy size={20} aria-hidden="true" /><span>Crisis help</span>
</button>
{#if acquaintance && !talk.isOnlyPlayed}
  <button type="button" class="icon-button" aria-label={notebook} title={notebook} onclick={openNotebook}>
    <NotebookPen size={20} aria-hidden="true" />
  </button>
{/if}
{#if company.character}<CardButton character={company.character} />{/if}
{#if talk.isOnlyPlayed}
  <button type="button" class="icon-button" aria-label="This talk" title="This talk" onclick={() => (opened = 'played')}>
    <Ellipsis size={20} aria-hidden="true" />
  </button>
{:else if talk.isOwner}
  <button type="button" class="icon-button" aria-label="This talk: title, note and more" title="Title, note and more" onclick={() => (opened = 'talk')}>
    <Ellipsis size={20} aria-hidden="true" />
  </button>
{/if}

{#if opened === 'acquaintance' && acquaintance}
  <AcquaintanceSheet {acquaintance} name={company.name} onchange={() => talk.marks.invalidate()} {onclose} />
{:else if opened === 'help'}
  <HelpSheet {talk} {company} {onclose} />
{:else if opened === 'played'}
  <PlayedTalkSheet {talk} {company} {onclose} />
{:else if opened === 'talk'}
  <TalkSheet {talk} {company} {onclose} />
{/if}

<style>
  .help span {
    display: none;
  }
  @media (width >= 75rem) {
    .help {
      grid-auto-flow: column;
      gap: var(--s1);
      width: auto;
      padding-inline: var(--s2);
      font-size: var(--text-s);
    }
    .help span {
      display: inline;
    }
  }
</style>
