<script lang="ts">
  import { Answer } from '../../lib/api/answer.svelte';
  import type { Character, World } from '../../lib/api/client';
  import { describeError } from '../../lib/api/plain';
  import { accuse, gather, lackingNotes, readCase } from '../../lib/case/case';
  import { casts } from '../../lib/casts.svelte';
  import { plural } from '../../lib/format';
  import { me } from '../../lib/me.svelte';
  import { router } from '../../lib/router.svelte';
  import { talkWith } from '../../lib/talks/begin';
  import Saves from '../talks/Saves.svelte';
  import StageAndColumn from '../world/StageAndColumn.svelte';
  import ConfirmAccusation from './ConfirmAccusation.svelte';
  import Ending from './Ending.svelte';
  import Notes from './Notes.svelte';
  import Suspects from './Suspects.svelte';

  /** A mystery: its suspects, and beside them the player's notebook or the end of their case. */
  let { world }: { world: World } = $props();

  const found = new Answer(() => readCase(world), { keeps: true });
  let isAccusing = $state(false);
  let accused = $state.raw<Character | null>(null);
  let failure = $state<string | null>(null);

  const cast = $derived(casts.of(world.name) ?? []);
  const accusable = $derived(cast.filter(({ slug }) => !world.mystery?.not_suspects.includes(slug)));
  const notes = $derived(found.value?.facts ?? []);
  const lacking = $derived(lackingNotes(world, found.value));
  const advice = $derived.by(() => {
    if (isAccusing) return 'Choose the suspect whom you accuse.';
    return `Choose a suspect to question them alone.${lacking > 0 ? ` You can accuse after ${plural(lacking, 'more note')}.` : ''}`;
  });

  function choose(suspect: Character): void {
    if (isAccusing) accused = suspect;
    else void talkWith(world, suspect.slug);
  }

  async function questionAll(): Promise<void> {
    try {
      router.go(await gather(world, cast.map(({ slug }) => slug)));
    } catch (error) {
      failure = describeError(error);
    }
  }

  async function close(slug: string, evidence: string[]): Promise<void> {
    found.value = await accuse(world, slug, evidence);
    isAccusing = false;
  }

  function reread(): void {
    isAccusing = false;
    found.again();
  }
</script>

<StageAndColumn stageHeight="clamp(11rem, 28svh, 24rem)">
  {#snippet stage()}<Suspects cast={isAccusing ? accusable : cast} found={found.value} verb={isAccusing ? 'Accuse' : 'Question'} onchoose={choose} />{/snippet}
  {#snippet column()}
    <section class="case" aria-label="Your case">
      {#if found.value?.verdict}
        <Ending verdict={found.value.verdict} />
      {:else}
        {#if world.mystery}<p class="speech briefing" dir="auto">{world.mystery.briefing}</p>{/if}
        <p class="soft advice" role="status">{advice}</p>
        <p class="ways">
          <button type="button" class="button" onclick={questionAll}>Question them together</button>
          {#if world.mystery}
            <button type="button" class="button primary" disabled={lacking > 0} onclick={() => (isAccusing = !isAccusing)}>{isAccusing ? 'Not yet' : 'Accuse somebody'}</button>
          {/if}
        </p>
        {#if failure ?? found.failure}<p class="failure" role="alert">{failure ?? found.failure}</p>{/if}
      {/if}
      <!-- These stand outside the branches, so that a verdict that arrives late doesn't close their dialog. -->
      {#if me.account && !world.playersOnlyPlay}<div class={{ ways: found.value?.verdict }}><Saves world={world.name} onreplaced={reread} /></div>{/if}
      {#if !found.value?.verdict}<Notes {world} {notes} />{/if}
    </section>
  {/snippet}
</StageAndColumn>

{#if accused}
  {const { name, slug } = $derived(accused)}
  <ConfirmAccusation {world} {name} {notes} onaccuse={(evidence) => close(slug, evidence)} onclose={() => (accused = null)} />
{/if}

<style>
  .case {
    position: relative;
    overflow-y: auto;
    padding: var(--s4);
    scrollbar-width: thin;
  }
  .briefing {
    padding-bottom: var(--s2);
    font-size: 1.125rem;
    line-height: 1.35;
    white-space: pre-line;
  }
  .advice {
    font-size: var(--text-s);
  }
  .ways {
    display: flex;
    flex-wrap: wrap;
    gap: var(--s2);
    padding-block: var(--s3) var(--s4);
  }
</style>
