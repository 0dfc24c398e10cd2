<script lang="ts">
  import type { Snippet } from 'svelte';
  import { describeError } from '../../lib/api/plain';
  import { heading } from '../../lib/heading';
  import { lengthLimit } from '../../lib/length-limit';
  import { me } from '../../lib/me.svelte';
  import AccountForm from './AccountForm.svelte';

  interface Props {
    title: string;
    lead: string;
    note?: string;
    /** The label of the button for continuing as a guest. Without it there is no such button. */
    asGuest?: string | undefined;
    /** Asks a guest for a name, because other people will be present. */
    asksName?: boolean;
    /** Called when the form is submitted. */
    onsend?: () => void;
    /** What is shown above the words, and below them. */
    picture?: Snippet | undefined;
    children?: Snippet;
  }
  let { title, lead, note = 'What you say is yours: nobody else who signs in here reads it.', asGuest, asksName = false, onsend, picture, children }: Props = $props();

  let failure = $state<string | null>(null);

  let name = $state('');

  function beGuest(event: SubmitEvent): void {
    event.preventDefault();
    me.beGuest(name.trim()).catch((error: unknown) => (failure = describeError(error)));
  }
</script>

<div class="entrance">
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
    <h1 {@attach heading()}>{title}</h1>
    <p class="speech lead">{lead}</p>
    <p class="soft">{note}</p>
    {#if asGuest}
      <form class="guest" onsubmit={beGuest}>
        {#if asksName}
          <label><span class="label">What should they call you?</span><input class="field" {@attach lengthLimit(name, 100)} autocomplete="nickname" required bind:value={name} /></label>
        {/if}
        <button type="submit" class="button primary">{asGuest}</button> <span class="soft">The first ten lines need no account.</span>
      </form>
      {#if failure}<p class="failure" role="alert">{failure}</p>{/if}
    {/if}
    {@render children?.()}
  </div>
  <div class="card"><AccountForm beginsNew={me.isGuest} {onsend} /></div>
</div>

<style>
  .entrance {
    display: grid;
    grid-template-columns: minmax(0, 1fr) minmax(18rem, 26rem);
    gap: var(--s7);
    align-items: center;
    max-width: 66rem;
    min-height: min(var(--free), 40rem);
    margin-inline: auto;
    padding: var(--s6) var(--gutter);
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
  .card {
    padding: var(--s5);
    background: var(--panel);
    border: 1px solid var(--line);
    border-top: 4px solid var(--brass-bright);
    border-radius: var(--round-m);
    box-shadow: var(--shadow);
  }
  .guest {
    display: flex;
    flex-wrap: wrap;
    align-items: center;
    gap: var(--s2) var(--s4);
  }
  .guest label {
    display: grid;
    flex-basis: 100%;
    gap: var(--s1);
  }
  .guest .button {
    white-space: normal;
    overflow-wrap: anywhere;
  }
  @media (max-width: 52rem) {
    .entrance {
      grid-template-columns: minmax(0, 1fr);
      gap: var(--s5);
      align-content: center;
      min-height: 0;
    }
    .table {
      width: 9rem;
    }
  }
</style>
