<script lang="ts">
  import { untrack } from 'svelte';
  import { describe, type World } from '../../lib/api/client';
  import { companionsOf } from '../../lib/companions/companions.svelte';
  import { hasCompanions } from '../../lib/front';
  import { lengthLimit } from '../../lib/length-limit';
  import { me } from '../../lib/me.svelte';
  import { worlds } from '../../lib/worlds.svelte';
  import Starters from '../companions/Starters.svelte';

  interface Props {
    /** Starts in sign-up mode, if accounts can be created. */
    beginsNew?: boolean;
    /** The world of companions for which somebody signs up, if they do. */
    forNest?: World;
    /** The level of its heading. */
    level?: 2 | 3;
    /** Called when the form is submitted, and once somebody is signed in; by then the form may be gone. */
    onsend?: (() => void) | undefined;
    ondone?: () => void;
  }
  let { beginsNew = false, forNest, level = 2, onsend, ondone }: Props = $props();

  const PASSWORD_CHARS_MIN = 8;
  let isNew = $state(untrack(() => beginsNew && me.signUp !== 'closed'));
  let username = $state('');
  let name = $state(untrack(() => me.account?.chosenName ?? ''));
  let password = $state('');
  let invitation = $state('');
  let starter = $state<string | null>(null);
  let starterName = $state('');
  let busy = $state(false);
  let failure = $state<string | null>(null);

  const nest = $derived(forNest ?? worlds.all?.find(hasCompanions));
  const needsStarter = $derived(forNest !== undefined);

  async function send(event: SubmitEvent): Promise<void> {
    event.preventDefault();
    const first = isNew && nest && starter !== null ? { world: nest.name, kind: starter, name: starterName.trim() } : null;
    const done = ondone;
    busy = true;
    failure = null;
    onsend?.();
    try {
      if (isNew) await me.signUpAs({ username: username.trim(), name: name.trim(), password, invitation });
      else await me.signIn(username.trim(), password);
      // The account exists either way, and an empty nest offers the choice again.
      if (first) companionsOf(first.world).choose(first.kind, first.name).catch(() => undefined);
      done?.();
    } catch (error) {
      failure = describe(error);
    } finally {
      busy = false;
    }
  }

  function turn(): void {
    isNew = !isNew;
    failure = null;
  }
</script>

{#snippet starters()}
  {#if isNew && nest}
    <Starters world={nest.name} legend={needsStarter ? 'Your first companion' : `A first creature for your nest in ${nest.title}, if you like`} isRequired={needsStarter} bind:chosen={starter} bind:name={starterName} />
  {/if}
{/snippet}

<form onsubmit={send} aria-labelledby="sign-in-title">
  <svelte:element this={`h${level}`} id="sign-in-title" class="title">{isNew ? 'New here' : 'Sign in'}</svelte:element>
  {#if needsStarter}{@render starters()}{/if}
  <div>
    <label class="label" for="username">Username</label>
    <input id="username" class="field" required minlength="3" {@attach lengthLimit(username, 64)} autocomplete="username" autocapitalize="none" spellcheck="false" bind:value={username} />
  </div>
  {#if isNew}
    <div>
      <label class="label" for="name">What they call you</label>
      <input id="name" class="field" {@attach lengthLimit(name, 100)} autocomplete="nickname" aria-describedby="name-rule" bind:value={name} />
      <p id="name-rule" class="soft rule">You may leave it empty. Your username stays between you and this server.</p>
    </div>
  {/if}
  <div>
    <label class="label" for="password">Password</label>
    <input
      id="password"
      class="field"
      type="password"
      required
      minlength={isNew ? PASSWORD_CHARS_MIN : 1}
      {@attach lengthLimit(password, 256)}
      autocomplete={isNew ? 'new-password' : 'current-password'}
      aria-describedby={isNew ? 'password-rule' : undefined}
      bind:value={password}
    />
    {#if isNew}<p id="password-rule" class="soft rule">At least {PASSWORD_CHARS_MIN} characters, and not a common password.</p>{/if}
  </div>
  {#if isNew && me.signUp === 'invitation'}
    <div>
      <label class="label" for="invitation">Invitation code</label>
      <input id="invitation" class="field" required {@attach lengthLimit(invitation, 100)} autocomplete="off" autocapitalize="none" spellcheck="false" bind:value={invitation} />
    </div>
  {/if}
  {#if !needsStarter}{@render starters()}{/if}
  {#if failure}<p class="failure" role="alert">{failure}</p>{/if}
  <button type="submit" class="button primary" disabled={busy}>{busy ? 'One moment …' : isNew ? 'Sign up' : 'Sign in'}</button>
  {#if me.signUp === 'closed'}
    <p class="soft rule">Accounts are made by whoever runs this server.</p>
  {:else}
    <button type="button" class="turn" onclick={turn}>{isNew ? 'I have an account' : 'I am new here'}</button>
  {/if}
</form>

<style>
  form {
    display: grid;
    grid-template-columns: minmax(0, 1fr);
    gap: var(--s4);
  }
  .title {
    font-size: var(--text-l);
  }
  .rule {
    margin-top: var(--s1);
    font-size: var(--text-xs);
  }
  .button {
    justify-content: center;
  }
  .turn {
    justify-self: center;
    min-height: 1.75rem;
    text-decoration: underline;
    text-decoration-color: var(--line-strong);
    text-underline-offset: 0.2em;
  }
</style>
