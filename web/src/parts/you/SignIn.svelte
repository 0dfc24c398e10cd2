<script lang="ts">
  import type { Snippet } from 'svelte';
  import { describe } from '../../lib/api/client';
  import { heading } from '../../lib/heading';
  import { me } from '../../lib/me.svelte';

  interface Props {
    /** Called once somebody has signed in. */
    ondone?: () => void;
    title?: string;
    lead?: string;
    note?: string;
    /** What is shown above the words. */
    picture?: Snippet;
    /** What is shown below them, and on a telephone below the form. */
    people?: Snippet;
  }
  let {
    ondone = () => undefined,
    title = 'A table for two',
    lead = 'Sit down with somebody from the house and talk. They remember what you told them, and the table is kept for you until you come back.',
    note = 'What you say is yours: nobody else who signs in here reads it.',
    picture,
    people,
  }: Props = $props();

  const PASSWORD_CHARS_MIN = 8;
  let isNew = $state(false);
  let username = $state('');
  let name = $state('');
  let password = $state('');
  let invitation = $state('');
  let busy = $state(false);
  let failure = $state<string | null>(null);

  async function send(event: SubmitEvent): Promise<void> {
    event.preventDefault();
    busy = true;
    failure = null;
    try {
      if (isNew) await me.register(username.trim(), name.trim(), password, invitation);
      await me.signIn(username.trim(), password);
      ondone();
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

<div class="page">
  <div class="words">
    {#if picture}{@render picture()}{:else}<svg class="table" viewBox="0 0 220 120" aria-hidden="true">
      <ellipse class="rug" cx="110" cy="98" rx="104" ry="17" />
      <path class="leg" d="M110 66v30M90 102c6-7 34-7 40 0" />
      <ellipse class="edge" cx="110" cy="62" rx="62" ry="17" />
      <ellipse class="top" cx="110" cy="57" rx="62" ry="17" />
      <path class="vein" d="M62 58c18-8 34 4 52-3s30 2 46-5" />
      <path class="chair" d="M22 100V40c0-10 18-10 18 0v32h22v28M22 72h40M198 100V40c0-10-18-10-18 0v32h-22v28M198 72h-40" />
      <g class="cup"><path d="M78 44h20v6c0 9-20 9-20 0Z" /><path class="handle" d="M98 46c7-2 7 6 0 6" /><ellipse cx="88" cy="58" rx="14" ry="3" /><path class="steam" d="M84 38c-4-5 4-7 0-13M92 38c-4-5 4-7 0-13" /></g>
      <g class="cup"><path d="M124 48h20v6c0 9-20 9-20 0Z" /><path class="handle" d="M124 50c-7-2-7 6 0 6" /><ellipse cx="134" cy="62" rx="14" ry="3" /><path class="steam" d="M130 42c-4-5 4-7 0-13M138 42c-4-5 4-7 0-13" /></g>
    </svg>{/if}
    <h1 use:heading>{title}</h1>
    <p class="speech lead">{lead}</p>
    <p class="soft">{note}</p>
  </div>
  <form class="card" onsubmit={send} aria-labelledby="sign-in-title">
    <h2 id="sign-in-title">{isNew ? 'New here' : 'Sign in'}</h2>
    <div>
      <label class="label" for="username">Username</label>
      <input id="username" class="field" required minlength="3" maxlength="64" autocomplete="username" autocapitalize="none" spellcheck="false" bind:value={username} />
    </div>
    {#if isNew}
      <div>
        <label class="label" for="name">What they call you</label>
        <input id="name" class="field" maxlength="100" autocomplete="nickname" aria-describedby="name-rule" bind:value={name} />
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
        maxlength="256"
        autocomplete={isNew ? 'new-password' : 'current-password'}
        aria-describedby={isNew ? 'password-rule' : undefined}
        bind:value={password}
      />
      {#if isNew}<p id="password-rule" class="soft rule">At least {PASSWORD_CHARS_MIN} characters, and not one that everybody tries first.</p>{/if}
    </div>
    {#if isNew && me.signUp === 'invitation'}
      <div>
        <label class="label" for="invitation">The code of your invitation</label>
        <input id="invitation" class="field" required maxlength="100" autocomplete="off" autocapitalize="none" spellcheck="false" bind:value={invitation} />
      </div>
    {/if}
    {#if failure}<p class="failure" role="alert">{failure}</p>{/if}
    <button type="submit" class="button primary" disabled={busy}>{busy ? 'One moment …' : isNew ? 'Sign up' : 'Sign in'}</button>
    {#if me.signUp === 'closed'}
      <p class="soft rule">Accounts are made by who runs this server.</p>
    {:else}
      <button type="button" class="turn" onclick={turn}>{isNew ? 'I have an account' : 'I am new here'}</button>
    {/if}
  </form>
  {#if people}<div class="people">{@render people()}</div>{/if}
</div>

<style>
  .page {
    display: grid;
    grid-template-columns: minmax(0, 1fr) minmax(18rem, 26rem);
    gap: var(--s7);
    align-items: center;
    max-width: 66rem;
    min-height: var(--free);
    margin-inline: auto;
    padding: var(--s6) clamp(var(--s3), 2vw, var(--s6));
  }
  .words {
    display: grid;
    gap: var(--s4);
  }
  .table {
    width: min(18rem, 70%);
    fill: none;
    stroke: light-dark(#3b4f44, #c7d3c9);
    stroke-width: 1.6;
    stroke-linecap: round;
    stroke-linejoin: round;
  }
  .rug {
    fill: var(--velvet-soft);
    stroke: none;
  }
  .top {
    fill: var(--marble);
  }
  .edge {
    fill: var(--marble-deep);
  }
  .vein {
    stroke: var(--vein);
  }
  .leg {
    stroke-width: 4;
  }
  .chair {
    stroke: light-dark(#9c1f2e, #d97b74);
    stroke-width: 3;
  }
  .cup {
    fill: var(--paper);
    stroke: light-dark(#7d5200, #7d5200);
  }
  .cup .handle,
  .cup .steam {
    fill: none;
  }
  .cup .steam {
    stroke: light-dark(#75857a, #7b9487);
  }
  h1 {
    font-size: clamp(2.25rem, 1.4rem + 3.2vw, 4.25rem);
    font-weight: 400;
    letter-spacing: -0.02em;
  }
  .lead {
    font-size: clamp(1.125rem, 1rem + 0.6vw, 1.5rem);
    line-height: 1.4;
    max-width: 30rem;
  }
  .page:has(.people) {
    grid-template-rows: auto auto;
    align-content: center;
    row-gap: var(--s4);
  }
  .page:has(.people) .card {
    grid-row: 1 / span 2;
    grid-column: 2;
  }
  .card {
    display: grid;
    gap: var(--s4);
    padding: var(--s5);
    background: var(--panel);
    border: 1px solid var(--line);
    border-top: 4px solid var(--brass-bright);
    border-radius: var(--round-m);
    box-shadow: var(--shadow);
  }
  h2 {
    font-size: var(--text-l);
  }
  .rule {
    margin-top: var(--s1);
    font-size: var(--text-xs);
  }
  .failure {
    color: var(--velvet);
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
  @media (max-width: 52rem) {
    .page {
      grid-template-columns: minmax(0, 1fr);
      gap: var(--s5);
      align-content: center;
      min-height: 0;
    }
    .page:has(.people) .card {
      grid-area: auto;
    }
  }
</style>
