<script lang="ts">
  import { to } from '../../lib/route';
  import { gallery } from '../../lib/talks/gallery.svelte';
  import { plainOf } from '../../lib/markdown/plain';
  import { worlds } from '../../lib/worlds.svelte';
  import SignIn from '../you/SignIn.svelte';
  import TalkFace from './TalkFace.svelte';

  interface Props {
    /** The id of the character whose link the visitor followed. */
    character: string | null;
    /** The URL refers to an existing talk. */
    isTalk: boolean;
  }
  let { character, isTalk }: Props = $props();

  const found = $derived(character === null ? null : gallery().find(character));
  const world = $derived(worlds.hosting(found?.world));

  $effect(() => {
    if (found) document.title = `${found.name} · Parlor`;
  });
</script>

{#if found}
  <SignIn
    title={found.name}
    lead={isTalk ? 'Sign in, and your talk goes on where it was.' : plainOf(found.about ?? '') || plainOf(found.greeting ?? '') || 'Sit down with them.'}
    asGuest={world?.guests && !isTalk ? `Talk with ${found.name}` : undefined}
  >
    {#snippet picture()}<TalkFace of={found} size="8rem" />{/snippet}
  </SignIn>
{:else if found === undefined}
  <p class="soft waiting" role="status">One moment …</p>
{:else if isTalk || character !== null}
  <SignIn title="A talk" lead="Sign in to go to your seat. If you have none here yet, ask for an invitation link." />
{:else}
  <SignIn title="Talks" lead="Your talks are kept here until you come back.">
    <p><a class="button primary" href={to.cards()}>Choose somebody to talk with</a></p>
  </SignIn>
{/if}
