<script lang="ts">
  import Download from '@lucide/svelte/icons/download';
  import type { Snippet } from 'svelte';
  import { describe } from '../lib/api/client';
  import { heading } from '../lib/heading';
  import { me } from '../lib/me.svelte';
  import { setPageTitle } from '../lib/title.svelte';
  import { worlds } from '../lib/worlds.svelte';
  import Confirm from '../parts/Confirm.svelte';
  import Help from '../parts/Help.svelte';
  import OwnUsage from '../parts/model/OwnUsage.svelte';
  import DefaultNoteForm from '../parts/you/DefaultNoteForm.svelte';
  import GossipSwitch from '../parts/you/GossipSwitch.svelte';
  import NameForm from '../parts/you/NameForm.svelte';
  import PasswordForm from '../parts/you/PasswordForm.svelte';
  import OwnPersonas from '../parts/you/personas/OwnPersonas.svelte';
  import SignIn from '../parts/you/SignIn.svelte';
  import SignIns from '../parts/you/SignIns.svelte';
  import ThemeChoice from '../parts/you/ThemeChoice.svelte';
  import WhoIsHere from '../parts/you/WhoIsHere.svelte';

  /** Incremented on each password change, which ends the other sign-ins. */
  let changes = $state(0);
  let failure = $state<string | null>(null);
  /** The user who is being asked to confirm deleting all their data. */
  let leaving = $state<string | null>(null);

  const hasModel = $derived(worlds.all?.some((world) => world.model !== null) ?? false);
  const gains = $derived(
    me.isGuest
      ? 'You are here as a guest. With an account you keep your talks, and can write as much as you like.'
      : 'With an account your talks are kept, and characters call you by your name.',
  );

  setPageTitle(() => ['You']);

  function signOut(): void {
    failure = null;
    me.signOut().catch((error: unknown) => (failure = describe(error)));
  }
</script>

{#snippet part(id: string, title: string, body: Snippet)}
  <section aria-labelledby={id}>
    <h2 {id}>{title}</h2>
    <div class="body">{@render body()}</div>
  </section>
{/snippet}
{#snippet name()}{#if me.account}<NameForm account={me.account} />{/if}{/snippet}
{#snippet look()}<ThemeChoice />{/snippet}
{#snippet usage()}<OwnUsage />{/snippet}
{#snippet help()}<Help />{/snippet}
{#snippet gossip()}<GossipSwitch />{/snippet}
{#snippet personas()}<OwnPersonas />{/snippet}
{#snippet stories()}<DefaultNoteForm />{/snippet}
{#snippet signIns()}{#key changes}<SignIns />{/key}{/snippet}
{#snippet kept()}
  <p class="soft">Your account, every talk with all that was said in it, and the characters that you made, as one file.</p>
  <a href="/me/export" download class="button"><Download size={18} aria-hidden="true" /> Download your data</a>
{/snippet}
{#snippet leave()}
  <p class="soft">{me.isGuest ? 'Your talks are forgotten.' : 'This deletes your account and all its data.'} This can’t be undone.</p>
  <button type="button" class="button danger" onclick={() => (leaving = me.visitor)}>{me.isGuest ? 'Delete your talks' : 'Delete your account'}</button>
{/snippet}

<WhoIsHere>
  {#key me.visitor}
    {#if me.account === null || me.isGuest}
      <SignIn title="You" lead={worlds.takesCards ? `${gains} You can also make characters of your own, or bring their cards.` : gains} />
      <div class="page you">
        {#if me.isGuest}{@render part('name-title', 'Your name', name)}{/if}
        {#if me.isGuest}{@render part('gossip-title', 'Gossip', gossip)}{/if}
        {#if me.isGuest && hasModel}{@render part('usage-title', 'Your use of the model', usage)}{/if}
        {@render part('theme-title', 'Theme', look)}
        {@render part('help-title', 'Help', help)}
        {#if me.isGuest}{@render part('delete-title', 'Leave', leave)}{/if}
      </div>
    {:else}
      {const account = $derived(me.account)}
      {#snippet password()}<PasswordForm username={account.username} ondone={() => (changes += 1)} />{/snippet}
      <div class="page you">
        <div class="head">
          <div>
            <h1 class="page-title" {@attach heading()}>You{me.address}</h1>
            <p class="soft">You sign in as <bdi>{account.username}</bdi>. Nobody else sees your username.</p>
          </div>
          <button type="button" class="button" onclick={signOut}>Sign out</button>
          {#if failure}<p class="danger" role="alert">{failure}</p>{/if}
        </div>
        {@render part('name-title', 'What they call you', name)}
        {@render part('gossip-title', 'Gossip', gossip)}
        {@render part('personas-title', 'Your personas', personas)}
        {@render part('stories-title', 'Your stories', stories)}
        {#if hasModel}{@render part('usage-title', 'Your use of the model', usage)}{/if}
        {@render part('theme-title', 'Theme', look)}
        {@render part('password-title', 'Password', password)}
        {@render part('sign-ins-title', 'Where you are signed in', signIns)}
        {@render part('help-title', 'Help', help)}
        {@render part('export-title', 'Your data', kept)}
        {@render part('delete-title', 'Leave', leave)}
      </div>
    {/if}
  {/key}
</WhoIsHere>

{#if leaving === me.visitor}
  <Confirm
    title={me.isGuest ? 'Delete your talks?' : 'Delete your account?'}
    text="Your talks and all your other data are deleted permanently."
    asks={!me.isGuest}
    drop={(password) => me.vanish(password)}
    onclose={() => (leaving = null)}
  />
{/if}

<style>
  .you {
    max-width: 66rem;
  }
  .head {
    display: flex;
    flex-wrap: wrap;
    align-items: center;
    justify-content: space-between;
    gap: var(--s3);
    margin-bottom: var(--s5);
  }
  section {
    display: grid;
    grid-template-columns: minmax(0, 17rem) minmax(0, 36rem);
    gap: var(--s3) var(--s5);
    padding-block: var(--s5);
    border-top: 1px solid var(--line);
  }
  h2 {
    font-size: var(--text-l);
  }
  .body {
    display: grid;
    grid-template-columns: minmax(0, 1fr);
    justify-items: start;
    gap: var(--s3);
  }
  .danger {
    color: var(--velvet);
    border-color: currentColor;
  }
  @media (width <= 46rem) {
    section {
      grid-template-columns: minmax(0, 1fr);
    }
  }
</style>
