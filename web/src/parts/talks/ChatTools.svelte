<script lang="ts">
  import Ellipsis from '@lucide/svelte/icons/ellipsis';
  import NotebookPen from '@lucide/svelte/icons/notebook-pen';
  import { me } from '../../lib/me.svelte';
  import type { Acquaintance } from '../../lib/talks/acquaintance.svelte';
  import type { ChatTalk } from '../../lib/talks/chat.svelte';
  import AcquaintanceSheet from './AcquaintanceSheet.svelte';
  import ChatSheet from './ChatSheet.svelte';

  let { talk, name, acquaintance }: { talk: ChatTalk; name: string; acquaintance: Acquaintance | null } = $props();

  let opened = $state<'acquaintance' | 'talk' | null>(null);
  const onclose = (): null => (opened = null);
  const notebook = $derived(me.isGuest ? 'Memory' : 'Memory and check-ins');
</script>

{#if acquaintance}
  <button type="button" class="icon-button" aria-label={notebook} title={notebook} onclick={() => (opened = 'acquaintance')}>
    <NotebookPen size={20} aria-hidden="true" />
  </button>
{/if}
{#if talk.lines.length > 0}
  <button type="button" class="icon-button" aria-label="This talk: title, a new one, delete" title="Title, a new talk, delete" onclick={() => (opened = 'talk')}>
    <Ellipsis size={20} aria-hidden="true" />
  </button>
{/if}

{#if opened === 'acquaintance' && acquaintance}
  <AcquaintanceSheet {acquaintance} {name} hasCheckIns={!me.isGuest} {onclose} />
{:else if opened === 'talk' && talk.session !== null}
  <ChatSheet session={talk.session} character={talk.state === 'ended' ? null : talk.character} {name} {onclose} />
{/if}
