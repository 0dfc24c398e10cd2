<script lang="ts">
  import { untrack } from 'svelte';
  import { describeError } from '../../lib/api/plain';
  import { lengthLimit } from '../../lib/length-limit';
  import { me } from '../../lib/me.svelte';
  import { type Acquaintance, endingQuestion } from '../../lib/talks/acquaintance.svelte';
  import { gallery } from '../../lib/talks/gallery.svelte';
  import ConfirmButton from '../ConfirmButton.svelte';
  import Sheet from '../Sheet.svelte';
  import Notebook from './notebook/Notebook.svelte';

  interface Props {
    acquaintance: Acquaintance;
    name: string;
    /** Called after each change to the notebook. */
    onchange: () => void;
    onclose: () => void;
  }
  let { acquaintance, name, onchange, onclose }: Props = $props();

  const PER_WEEK = ['Once a week', 'Twice a week', '3 times a week', '4 times a week', '5 times a week', '6 times a week', 'Every day'];

  let isCheckInKnown = $state(false);
  let reason = $state('');
  let time = $state('18:00');
  let perWeek = $state(2);
  let outcome = $state.raw<{ text: string; failed: boolean } | null>(null);

  /** Check-ins require an account, and a character with whom the user could begin a talk. */
  const hasCheckIns = $derived(isCheckInKnown && acquaintance.id !== null && Boolean(gallery().find(acquaintance.id)));

  async function attempt(act: () => Promise<unknown>, done: string): Promise<void> {
    outcome = null;
    try {
      await act();
      outcome = { text: done, failed: false };
    } catch (error) {
      outcome = { text: describeError(error), failed: true };
    }
  }

  async function load(): Promise<void> {
    if (me.isGuest) return;
    await acquaintance.loadCheckIn();
    if (acquaintance.checkIn) ({ reason, time, per_week: perWeek } = acquaintance.checkIn);
    isCheckInKnown = true;
  }

  /** The request has every field, so those that were not changed here are read again first. */
  async function save(): Promise<void> {
    const shown = acquaintance.checkIn;
    await acquaintance.loadCheckIn();
    const stored = acquaintance.checkIn;
    if (shown && stored) {
      if (reason === shown.reason) reason = stored.reason;
      if (time === shown.time) time = stored.time;
      if (perWeek === shown.per_week) perWeek = stored.per_week;
    }
    await acquaintance.allow(reason, time, perWeek);
  }

  function allow(event: SubmitEvent): void {
    event.preventDefault();
    void attempt(save, 'They will write to you in your latest talk.');
  }

  // A character who is identified by a slug has an id only after the notebook has loaded.
  $effect(() => {
    if (acquaintance.id !== null) untrack(() => void attempt(load, ''));
  });
</script>

<Sheet title="You and {name}" about={hasCheckIns ? 'What they remember of you, and whether they write first.' : 'What they remember of you.'} {onclose}>
  <Notebook {acquaintance} {name} {onchange} onleave={onclose} />
  {#if hasCheckIns}
    <form onsubmit={allow}>
      <h3>{name} may write first</h3>
      <div>
        <label class="label" for="check-in-reason">About what</label>
        <input id="check-in-reason" class="field" required {@attach lengthLimit(reason, 300)} autocomplete="off" placeholder="Ask how my day went" bind:value={reason} />
      </div>
      <div class="row">
        <div>
          <label class="label" for="check-in-time">At what time</label>
          <input id="check-in-time" class="field" type="time" required bind:value={time} />
        </div>
        <div>
          <label class="label" for="check-in-often">At most</label>
          <select id="check-in-often" class="field" bind:value={perWeek}>
            {#each PER_WEEK as often, at (often)}<option value={at + 1}>{often}</option>{/each}
          </select>
        </div>
      </div>
      <div class="row">
        <button type="submit" class="button">{acquaintance.checkIn ? 'Change it' : 'Allow it'}</button>
        {#if acquaintance.checkIn}
          <ConfirmButton
            class="button"
            question={endingQuestion(name)}
            drop={() => attempt(() => acquaintance.endCheckIns(), `${name} will no longer write first.`)}>End it</ConfirmButton>
        {/if}
      </div>
      <p class="soft" role="status">{outcome?.failed ? '' : outcome?.text}</p>
    </form>
  {/if}
  {#if outcome?.failed}<p class="failure" role="alert">{outcome.text}</p>{/if}
</Sheet>

<style>
  form {
    display: grid;
    gap: var(--s3);
    margin-top: var(--s4);
    padding-top: var(--s4);
    border-top: 1px solid var(--line);
  }
  h3 {
    font-size: var(--text-m);
    font-weight: 600;
    overflow-wrap: anywhere;
  }
  .row {
    display: flex;
    flex-wrap: wrap;
    gap: var(--s2);
  }
  p {
    font-size: var(--text-s);
  }
</style>
