<script lang="ts">
  import { untrack } from 'svelte';
  import { Acquaintance } from '../../../lib/talks/acquaintance.svelte';
  import { talkList } from '../../../lib/talks/list.svelte';
  import { rooms, type Member, type Room } from '../../../lib/talks/rooms';
  import type { RoomTalk } from '../../../lib/talks/room.svelte';
  import { to } from '../../../lib/route';
  import { router } from '../../../lib/router.svelte';
  import { worlds } from '../../../lib/worlds.svelte';
  import Confirm from '../../Confirm.svelte';
  import SavedSwitch from '../../SavedSwitch.svelte';
  import AcquaintanceSheet from '../AcquaintanceSheet.svelte';
  import TalkDownloads from '../TalkDownloads.svelte';
  import BringCharacters from './BringCharacters.svelte';
  import Gossip from './Gossip.svelte';
  import Invitation from './Invitation.svelte';
  import Seats from './Seats.svelte';

  interface Props {
    talk: RoomTalk;
    room: Room;
  }
  let { talk, room }: Props = $props();

  /** An action that can't be undone, and needs confirmation. */
  let question = $state.raw<{ title: string; text: string; verb: string; drop: () => Promise<void> } | null>(null);

  let notebook = $state.raw<{ acquaintance: Acquaintance; name: string } | null>(null);

  const present = $derived(room.members.filter((member) => member.present));
  const away = $derived(room.members.filter((member) => !member.present));

  const hasStory = $derived(talk.hasEarlier || talk.lines.some(({ role }) => role === 'user'));
  // Once another person has come without getting the story, only the switch offers it.
  const asksToShare = $derived(hasStory && (room.share_story === true || room.members.filter(({ role }) => role === 'user').length === 1));

  /** A chat that has just become a room opens this panel for its invitation. */
  function showIfNew(section: HTMLElement): void {
    if (untrack(() => talk.wasChat)) section.scrollIntoView({ block: 'end' });
  }

  function openNotebook({ character, name }: Member): void {
    if (character !== null) notebook = { acquaintance: new Acquaintance(character, { talk: room.id }), name };
  }

  function remove(member: Member): void {
    const { name, role } = member;
    question = {
      title: `Remove ${name}?`,
      text: role === 'user' ? 'They lose their seat, and the invitation link stops working for everybody. What they said stays.' : 'They lose their seat. What they said stays.',
      verb: 'Remove',
      drop: () => talk.remove(member),
    };
  }

  function quit(): void {
    const { id, you, is_owner } = room;
    const drop = async (): Promise<void> => {
      await (is_owner ? rooms.delete(id) : rooms.removeMember(id, you));
      talkList().forget(id);
      router.go(to.talks(), { replace: true });
    };
    question = is_owner
      ? { title: 'Delete this talk?', text: 'Everything said in it is deleted permanently, for everybody. Branches keep their copies.', verb: 'Delete', drop }
      : { title: 'Leave this talk for good?', text: 'You give up your seat and can’t read here any more. What you said stays.', verb: 'Leave', drop };
  }
</script>

<div class="panel">
  <section>
    <h3>At the table</h3>
    <Seats {talk} label="At the table" members={present} onremove={room.is_owner ? remove : undefined} onmemory={openNotebook} />
    {#if away.length > 0}
      <h3>Away</h3>
      <Seats {talk} label="Away" members={away} onremove={room.is_owner ? remove : undefined} onmemory={openNotebook} />
      <p class="soft">They keep their seat, so characters may tell them what was said aloud while they were away.</p>
    {/if}
    {#if room.is_owner}<BringCharacters {talk} world={worlds.hosting(room.world)} seated={room.members} />{/if}
  </section>
  {#if typeof room.share_story === 'boolean'}
    <section>
      <SavedSwitch
        label="Share the story"
        isOn={room.share_story}
        meaning={room.share_story
          ? 'People who have a seat, or get one, can read what was said while no other person had one, except whispers, the answers that drew on them, and lines about a danger. Switching it off affects only those who come later.'
          : 'Off: what was said while no other person had a seat is kept from people who come. Whoever has been told it keeps it.'}
        save={(isShared: boolean) => talk.shareStory(isShared)}
      />
    </section>
  {/if}
  {#if room.joined_in}
    <section>
      <h3>Behind your back</h3>
      <Gossip room={room.id} latest={talk.lines.at(-1)?.order ?? 0} />
    </section>
  {/if}
  {#if room.is_owner}
    <section {@attach showIfNew}>
      <h3>Invite people</h3>
      <Invitation room={room.id} isOut={room.has_invitation} share={asksToShare ? (isShared) => talk.shareStory(isShared) : null} onchange={(isOut) => (talk.room = { ...room, has_invitation: isOut })} />
    </section>
  {:else}
    <!-- The owner finds these among the talk's settings. -->
    <section>
      <h3>As a file</h3>
      <TalkDownloads id={room.id} />
    </section>
  {/if}
  <section>
    <button type="button" class="quit" onclick={quit}>{room.is_owner ? 'Delete this talk' : 'Leave this talk for good'}</button>
  </section>
</div>

{#if notebook}<AcquaintanceSheet {...notebook} onchange={() => talk.marks.invalidate()} onclose={() => (notebook = null)} />{/if}
{#if question}<Confirm {...question} onclose={() => (question = null)} />{/if}

<style>
  .panel,
  section {
    display: grid;
    grid-template-columns: minmax(0, 1fr);
    gap: var(--s2);
  }
  section + section {
    margin-top: var(--s2);
    padding-top: var(--s4);
    border-top: 1px solid var(--line);
  }
  h3 {
    font-size: var(--text-m);
  }
  .quit {
    justify-self: start;
    min-height: 2rem;
    color: var(--velvet);
    font-size: var(--text-s);
    text-decoration: underline;
    text-underline-offset: 0.2em;
  }
</style>
