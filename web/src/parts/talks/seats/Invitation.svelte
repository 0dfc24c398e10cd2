<script lang="ts">
  import { untrack } from 'svelte';
  import { describeError } from '../../../lib/api/plain';
  import { isLocalLink } from '../../../lib/talks/local-link';
  import { invitationLinks, rooms } from '../../../lib/talks/rooms';

  interface Props {
    /** The room's id. */
    room: string;
    /** The room has a valid invitation link. */
    isOut: boolean;
    onchange: (isOut: boolean) => void;
  }
  let { room, isOut, onchange }: Props = $props();

  let link = $state(untrack(() => (isOut ? invitationLinks.get(room) : undefined)));
  let field: HTMLInputElement | undefined = $state();
  let renewer: HTMLElement | undefined = $state();
  let outcome = $state<string | null>(null);
  let failure = $state<string | null>(null);

  // Removing a person revokes the invitation, possibly while its link is still shown.
  $effect(() => {
    if (isOut || untrack(() => link) === undefined) return;
    link = undefined;
    outcome = 'The link no longer works. Make a new one to invite somebody.';
  });

  const standing = $derived.by(() => {
    if (link) return 'Whoever opens it and signs in has a seat, and hears what is said from then on.';
    return isOut ? 'An invitation link is active. It can’t be shown again, but you can replace it.' : 'There is no invitation link, so nobody new can join.';
  });

  async function change(request: (room: string) => Promise<unknown>, done: string): Promise<void> {
    outcome = failure = null;
    try {
      await request(room);
      link = invitationLinks.get(room);
      outcome = done;
      onchange(link !== undefined);
      renewer?.focus();
    } catch (error) {
      failure = describeError(error);
    }
  }

  async function copy(): Promise<void> {
    try {
      await navigator.clipboard.writeText(link ?? '');
      outcome = 'Copied. Whoever opens it and signs in has a seat.';
    } catch {
      // Only a page on localhost or over TLS may use the clipboard.
      field?.select();
      outcome = 'The link is selected: copy it from there.';
    }
  }
</script>

{#if link}
  <div class="row">
    <input class="field" readonly aria-label="Invitation link" value={link} bind:this={field} onfocus={() => field?.select()} />
    <button type="button" class="button primary" onclick={copy}>Copy</button>
  </div>
  {#if isLocalLink(link)}
    <p role="note">
      <strong>This link works only on this computer.</strong> For others on a network that you trust, start Parlor with
      <code>--listen 0.0.0.0:8000</code>, and replace <code>{new URL(link).hostname}</code> in the link with this computer’s network address.
    </p>
  {/if}
{/if}
<p class="soft" role="status">{outcome ?? standing}</p>
{#if failure}<p class="failure" role="alert">{failure}</p>{/if}
<div class="row">
  <button type="button" class="button small" bind:this={renewer} onclick={() => change(rooms.renewInvitation, 'This is the new link. Earlier ones no longer work.')}>
    Make a new link
  </button>
  {#if isOut}
    <button type="button" class="button small" onclick={() => change(rooms.revokeInvitation, 'The link no longer works. Whoever has a seat keeps it.')}>Revoke it</button>
  {/if}
</div>

<style>
  .row {
    display: flex;
    gap: var(--s2);
  }
  .field {
    min-width: 0;
  }
  p {
    font-size: var(--text-s);
  }
  .failure {
    color: var(--velvet);
  }
</style>
