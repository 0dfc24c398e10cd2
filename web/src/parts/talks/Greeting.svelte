<script lang="ts">
  import Pencil from '@lucide/svelte/icons/pencil';
  import { tick } from 'svelte';
  import { describeError } from '../../lib/api/plain';
  import { withLiteralNames } from '../../lib/markdown/entities';
  import { me } from '../../lib/me.svelte';
  import { type AnyTalk, type Company, greetingsOf } from '../../lib/talks/company';
  import { personas } from '../../lib/you/personas.svelte';
  import Confirm from '../Confirm.svelte';
  import Line from './Line.svelte';
  import LineEditor from './LineEditor.svelte';
  import TalkFace from './TalkFace.svelte';
  import Versions from './Versions.svelte';

  /**
   * The greeting that opens a talk. The owner may edit it, and until something is said, choose among the
   * card's greetings.
   */
  let { talk, company }: { talk: AnyTalk; company: Company } = $props();

  let isBusy = $state(false);
  let isEditing = $state(false);
  /** The greeting that would replace the owner's own text. */
  let replacement = $state<number | null>(null);
  let editButton: HTMLButtonElement | undefined = $state();

  const { faces } = $derived(company);
  const greeter = $derived('others' in faces ? faces.others.find(({ role }) => role === 'ai') : undefined);
  const others = $derived('others' in faces ? faces.others.map(({ name }) => name) : []);
  const greeting = $derived(talk.details ? talk.details.greeting : (company.character?.greeting ?? company.character?.hello));
  const text = $derived(withLiteralNames(greeting ?? '', [me.account?.name, personas().in(talk.details)?.name, ...others]));
  const mayEdit = $derived(talk.isOwner && !talk.isOnlyPlayed && talk.state !== 'ended');
  const mayChoose = $derived(mayEdit && talk.isFresh);
  /** A card without a first message opens with silence, which can be chosen too. */
  const numbers = $derived(mayChoose ? [...new Set([0, ...greetingsOf(talk, company).map(({ number }) => number)])] : []);
  const chosen = $derived(Math.max(0, numbers.indexOf(talk.details?.greeting_number ?? 0)));

  async function choose(at: number): Promise<void> {
    const open = talk;
    isBusy = true;
    open.failure = null;
    try {
      await open.change({ greeting: numbers[at] ?? 0 });
    } catch (error) {
      open.failure = describeError(error);
    } finally {
      isBusy = false;
    }
  }

  async function closeEditor(): Promise<void> {
    isEditing = false;
    await tick();
    editButton?.focus();
  }
</script>

{#snippet editor()}
  <LineEditor of={talk.path} original={greeting ?? ''} onsave={(edited) => talk.change({ greeting: edited })} onclose={closeEditor} />
{/snippet}

{#if text}
  <Line by="ai" name={greeter?.name ?? company.name} isMixed={'others' in faces && faces.others.length > 1} {text} editor={isEditing ? editor : undefined}>
    {#snippet face()}<TalkFace of={greeter ? { ...faces, others: [greeter] } : faces} size="2.25rem" />{/snippet}
    {#if mayEdit && !isEditing}
      <button type="button" class="edit" aria-label="Edit the greeting" bind:this={editButton} onclick={() => (isEditing = true)}><Pencil size={14} aria-hidden="true" /> Edit</button>
    {/if}
  </Line>
{/if}
{#if numbers.length > 1 && !isEditing}
  <li class="soft">Greeting <Versions of="greeting" count={numbers.length} {chosen} isHeld={isBusy} onchoose={(at) => (talk.details?.greeting_edited ? (replacement = at) : choose(at))} /></li>
{/if}
{#if replacement !== null}
  {const at = $derived(replacement)}
  <Confirm title="Replace your greeting?" text="The text that you wrote is deleted, and one of the card’s takes its place." verb="Replace" drop={() => choose(at)} onclose={() => (replacement = null)} />
{/if}

<style>
  li {
    display: flex;
    align-items: center;
    margin: calc(-1 * var(--s2)) 0 0 calc(2.25rem + var(--s3));
    font-size: var(--text-xs);
  }
  .edit {
    display: flex;
    align-items: center;
    gap: var(--s1);
    min-height: 1.75rem;
    padding-inline: var(--s2);
    border-radius: var(--round-s);
  }
  .edit:hover {
    background: color-mix(in srgb, var(--ink) 8%, transparent);
    color: var(--ink);
  }
  /* Like the menus of other lines, it waits for the pointer unless there is a touch screen. */
  @media not (any-pointer: coarse) {
    :global(.line:not(:hover, :focus-within)) .edit {
      opacity: 0;
    }
  }
</style>
