<script lang="ts">
  import EyeOff from '@lucide/svelte/icons/eye-off';
  import Undo2 from '@lucide/svelte/icons/undo-2';
  import Users from '@lucide/svelte/icons/users';
  import { describeError } from '../../lib/api/plain';
  import type { TalkLine, Withheld } from '../../lib/talks/lines';
  import { RoomTalk } from '../../lib/talks/room.svelte';
  import type { Talk } from '../../lib/talks/talk.svelte';
  import Confirm from '../Confirm.svelte';
  import LineTool from './LineTool.svelte';

  /** The lines that were forgotten together have one divider instead. */
  type MarkedReason = Exclude<Withheld, 'cleared'>;

  interface Props {
    talk: Talk;
    line: TalkLine;
    reason: MarkedReason;
    /** The name of the talk's character, or null if it has several. */
    character: string | null;
    onrestored: () => void;
  }
  let { talk, line, reason, character, onrestored }: Props = $props();

  const REASONS: Record<Exclude<MarkedReason, 'alarm' | 'private'>, string> = {
    taken_back: 'it repeats or answers words that were edited or deleted',
    removed: 'you removed or corrected it in their memory',
    hidden: 'it was hidden in the imported file',
    filtered: 'the content filter of the model’s provider rejected it',
    forgotten: 'somebody else asked for it to be forgotten',
    rewound: 'it was said after the save that you loaded',
  };

  let isBusy = $state(false);
  let isSharing = $state(false);

  /** Each character has a notebook of their own, so the others may still see the line. */
  const isPerCharacter = $derived(reason === 'removed' || reason === 'forgotten');
  const subject = $derived(character ?? (isPerCharacter ? 'A character' : null));

  async function restore(): Promise<void> {
    isBusy = true;
    talk.failure = null;
    try {
      await talk.restoreLine(line);
      onrestored();
    } catch (error) {
      talk.failure = describeError(error);
    } finally {
      isBusy = false;
      talk.marks.invalidate();
    }
  }

  function acknowledgeInView(mark: HTMLElement): () => void {
    const observer = new IntersectionObserver((entries) => {
      if (entries.some(({ isIntersecting }) => isIntersecting)) talk.marks.acknowledge(line.id);
    });
    observer.observe(mark);
    return () => observer.disconnect();
  }
</script>

<div class="withheld-mark soft" {@attach acknowledgeInView}>
  <EyeOff size={15} aria-hidden="true" />
  {#if reason === 'alarm'}
    <p>This line is left out of the story’s summary, because it may be about a real danger.</p>
  {:else if reason === 'private'}
    <p>This line isn’t shared, so characters go without it while somebody listens who didn’t hear it.</p>
  {:else}
    <p>{subject === null ? 'The characters no longer see' : `${subject} no longer sees`} this line: {REASONS[reason]}.</p>
  {/if}
  {#if talk.mayRestore(line)}<LineTool Icon={Undo2} label="Restore" onclick={restore} isOff={isBusy || talk.state !== 'live'} />{/if}
  {#if talk.mayShare(line)}<LineTool Icon={Users} label="Share" onclick={() => (isSharing = true)} />{/if}
</div>

{#if isSharing && talk instanceof RoomTalk}
  <Confirm
    title="Share this line?"
    text="Characters may then tell everybody here what it says, also if it repeats a whisper. The other lines stay as they are."
    verb="Share"
    drop={() => talk.shareLine(line)}
    onclose={() => (isSharing = false)}
  />
{/if}

<style>
  .withheld-mark {
    display: flex;
    align-items: center;
    gap: var(--s2);
    padding-inline: var(--s1);
    font-size: var(--text-xs);
    text-align: start;
    overflow-wrap: anywhere;
  }
  .withheld-mark > :global(:not(p)) {
    flex: none;
  }
</style>
