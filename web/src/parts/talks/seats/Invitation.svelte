<script lang="ts">
  import { tick, untrack } from 'svelte';
  import { describeError } from '../../../lib/api/plain';
  import { me } from '../../../lib/me.svelte';
  import { invitationLinks, rooms, settledLinks } from '../../../lib/talks/rooms';
  import ConfirmButton from '../../ConfirmButton.svelte';
  import SharedLink from '../../SharedLink.svelte';
  import SharingQuestion from './SharingQuestion.svelte';

  interface Props {
    /** The room's id. */
    room: string;
    /** The room has a valid invitation link. */
    isOut: boolean;
    /** Sets whether the story so far is shared. It is null if a guest would change nothing for the characters. */
    share: ((isShared: boolean) => Promise<void>) | null;
    onchange: (isOut: boolean) => void;
  }
  let { room, isOut, share, onchange }: Props = $props();

  const ENDS = 'The present link stops working for everybody who has it. Whoever has a seat keeps it.';

  let link = $state(untrack(() => (isOut ? invitationLinks.get(room) : undefined)));
  let isSettled = $derived(link !== undefined && settledLinks.has(link));
  let buttons: HTMLElement | undefined = $state();
  let outcome = $state<string | null>(null);
  let failure = $state<string | null>(null);

  // Removing a person revokes the invitation, possibly while its link is still shown.
  $effect(() => {
    if (isOut || untrack(() => link) === undefined) return;
    link = undefined;
    outcome = 'The link no longer works. Make a new one to invite somebody.';
  });

  const standing = $derived.by(() => {
    if (link) return 'Whoever opens it can take a seat, and hears what is said from then on. They get the story so far only if you share it.';
    return isOut ? 'If you have given somebody this table’s link, it still works. To invite somebody now, make a new one.' : 'There is no invitation link, so nobody new can join.';
  });

  async function showLink(): Promise<void> {
    if (link !== undefined) settledLinks.add(link);
    isSettled = true;
    await tick();
    focusRenewer();
  }

  const focusRenewer = (): void => buttons?.querySelector('button')?.focus();

  async function change(request: (room: string) => Promise<unknown>, done: string): Promise<void> {
    outcome = failure = null;
    try {
      await request(room);
      link = invitationLinks.get(room);
      outcome = done;
      onchange(link !== undefined);
      await tick();
      focusRenewer();
    } catch (error) {
      failure = describeError(error);
    }
  }
</script>

{#if link && share && !isSettled}
  <SharingQuestion {share} onanswered={showLink} />
{:else}
  {#if link}
    <SharedLink path={link} label="Invitation link" />
    {#if me.signUp === 'invitation'}
      <p>Somebody without an account also needs a code to sign up from whoever runs the server.</p>
    {:else if me.signUp === 'closed'}
      <p>Nobody can sign up here. Whoever runs the server makes the accounts.</p>
    {/if}
  {/if}
  <p class="soft" role="status">{outcome ?? standing}</p>
  {#if failure}<p class="failure" role="alert">{failure}</p>{/if}
  <div class="row" bind:this={buttons}>
    <ConfirmButton
      asks={isOut}
      question={{ title: 'Replace the invitation link?', text: ENDS, verb: 'Replace' }}
      drop={() => change(rooms.renewInvitation, 'This is the new link. Earlier ones no longer work.')}>Make a new link</ConfirmButton>
    {#if isOut}
      <ConfirmButton
        question={{ title: 'Revoke the invitation link?', text: ENDS, verb: 'Revoke' }}
        drop={() => change(rooms.revokeInvitation, 'The link no longer works. Whoever has a seat keeps it.')}>Revoke it</ConfirmButton>
    {/if}
  </div>
{/if}

<style>
  .row {
    display: flex;
    gap: var(--s2);
  }
  p {
    font-size: var(--text-s);
  }
</style>
