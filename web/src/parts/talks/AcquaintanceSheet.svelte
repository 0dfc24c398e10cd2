<script lang="ts">
  import { onMount } from 'svelte';
  import { plainly } from '../../lib/api/plain';
  import { me } from '../../lib/me.svelte';
  import type { Acquaintance } from '../../lib/talks/acquaintance.svelte';
  import { gallery } from '../../lib/talks/gallery.svelte';
  import Sheet from '../Sheet.svelte';

  interface Props {
    acquaintance: Acquaintance;
    name: string;
    onclose: () => void;
  }
  let { acquaintance, name, onclose }: Props = $props();

  const PER_WEEK = ['Once a week', 'Twice a week', '3 times a week', '4 times a week', '5 times a week', '6 times a week', 'Every day'];

  /** Undefined until it is known; null where nothing lasts. */
  let memory = $state<string | null | undefined>();
  let isCheckInKnown = $state(false);
  let reason = $state('');
  let time = $state('18:00');
  let perWeek = $state(2);
  /** The outcome of the last action, shown in the section where it was taken. */
  let outcome = $state.raw<{ part: string; text: string; failed: boolean } | null>(null);

  /** Characters write first to those with an account, and only if those could begin a talk with them. */
  const hasCheckIns = $derived(isCheckInKnown && acquaintance.id !== null && Boolean(gallery().find(acquaintance.id)));

  async function attempt(part: string, act: () => Promise<unknown>, done: string): Promise<void> {
    outcome = null;
    try {
      await act();
      outcome = { part, text: done, failed: false };
    } catch (error) {
      outcome = { part, text: plainly(error), failed: true };
    }
  }

  async function read(): Promise<void> {
    memory = await acquaintance.remembered();
  }

  async function load(): Promise<void> {
    await read();
    if (me.isGuest) return;
    await acquaintance.loadCheckIn();
    if (acquaintance.checkIn) ({ reason, time, per_week: perWeek } = acquaintance.checkIn);
    isCheckInKnown = true;
  }

  function correct(event: SubmitEvent): void {
    event.preventDefault();
    void attempt('memory', () => acquaintance.correct(memory ?? '').then(read), `${name} remembers this, and nothing else from before.`);
  }

  function allow(event: SubmitEvent): void {
    event.preventDefault();
    void attempt('check-in', () => acquaintance.allow(reason, time, perWeek), 'Their line will come in your latest talk.');
  }

  onMount(() => void attempt('memory', load, ''));
</script>

{#snippet told(part: string)}
  {#if outcome?.part === part && outcome.failed}
    <p class="failure" role="alert">{outcome.text}</p>
  {:else}
    <p class="soft" role="status">{outcome?.part === part ? outcome.text : ''}</p>
  {/if}
{/snippet}

<Sheet title="You and {name}" about={hasCheckIns ? 'What they remember of you, and whether they write first.' : 'What they remember of you.'} {onclose}>
  <form onsubmit={correct}>
    <h3 id="memory-title">What {name} remembers</h3>
    {#if memory === null}
      <p class="soft">Nothing beyond one talk: this world keeps no memory of people.</p>
    {:else if memory !== undefined}
      <textarea class="field" aria-labelledby="memory-title" rows="8" placeholder="Nothing yet" bind:value={memory}></textarea>
      <p class="soft">Other lines of your talks come to their mind where they fit. What you keep here takes the place of all that.</p>
      <div class="row">
        <button type="submit" class="button">Remember just this</button>
        <button type="button" class="button failure" onclick={() => attempt('memory', () => acquaintance.forget().then(read), `${name} has forgotten you. Your talks are still here.`)}>Forget everything</button>
      </div>
    {/if}
    {@render told('memory')}
  </form>
  {#if hasCheckIns}
    <form onsubmit={allow}>
      <h3>{name} may write first</h3>
      <div>
        <label class="label" for="check-in-reason">About what</label>
        <input id="check-in-reason" class="field" required maxlength="300" autocomplete="off" placeholder="Ask how my day went" bind:value={reason} />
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
          <button type="button" class="button" onclick={() => attempt('check-in', () => acquaintance.endCheckIns(), `${name} waits for you from now on.`)}>End it</button>
        {/if}
      </div>
      {@render told('check-in')}
    </form>
  {/if}
</Sheet>

<style>
  form {
    display: grid;
    gap: var(--s3);
  }
  form + form {
    margin-top: var(--s3);
    padding-top: var(--s4);
    border-top: 1px solid var(--line);
  }
  h3 {
    font-size: var(--text-m);
    font-weight: 600;
    overflow-wrap: anywhere;
  }
  textarea {
    padding-block: var(--s2);
  }
  .row {
    display: flex;
    flex-wrap: wrap;
    gap: var(--s2);
  }
  p {
    font-size: var(--text-s);
  }
  .failure {
    color: var(--velvet);
  }
</style>
