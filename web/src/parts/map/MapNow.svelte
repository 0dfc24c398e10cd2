<script lang="ts">
  import { untrack } from 'svelte';
  import type { World } from '../../lib/api/client';
  import { describeError } from '../../lib/api/plain';
  import { events } from '../../lib/live/events.svelte';
  import { msOfPace } from '../../lib/map/pace';
  import { beginRun } from '../../lib/map/places';
  import { Travels } from '../../lib/map/travels.svelte';
  import { theme } from '../../lib/theme.svelte';
  import ConfirmButton from '../ConfirmButton.svelte';
  import Column from '../reading/Column.svelte';
  import JoinIn from '../talks/JoinIn.svelte';
  import StageAndColumn from '../world/StageAndColumn.svelte';
  import MapStage from './MapStage.svelte';
  import Scene from './Scene.svelte';

  /** A world whose characters travel. It is recreated when the world changes. */
  let { world }: { world: World } = $props();

  const travels = untrack(() => new Travels(world.name, () => theme.calm));
  /** How long faces wait for the first scene, so that dozens of pictures don't delay the text. */
  const WORDS_FIRST_MS = 1_500;
  let hasWaited = $state(false);
  let failure = $state<string | null>(null);

  const nobody = $derived(travels.ready && travels.at.size === 0 && travels.walks.length === 0);
  const read = $derived(travels.reader.passages.at(-1)?.lines[0]?.move ?? null);
  /** The place to join in at: that of the last scene, or else any place with characters in it. */
  const meeting = $derived.by(() => {
    const peopled = travels.places.filter(({ slug, up }) => up && travels.at.get(slug)?.some(({ outside }) => !outside));
    return peopled.find(({ slug }) => slug === read?.fromSlug) ?? peopled[0];
  });
  const silence = $derived.by(() => {
    if (!travels.ready) return travels.error ? `${travels.error} The page tries again by itself.` : 'Listening …';
    return read === null ? 'Quiet everywhere. Whatever happens at a place is written down here.' : null;
  });

  $effect(() => {
    const timer = setTimeout(() => (hasWaited = true), WORDS_FIRST_MS);
    return () => {
      clearTimeout(timer);
      travels.leave();
    };
  });
  $effect(() => {
    if (events.gaps > 0) untrack(() => void travels.load());
  });

  const begin = (): Promise<void> => beginRun(world.name).then(() => travels.load());

  function setOut(): void {
    failure = null;
    begin().catch((error: unknown) => (failure = describeError(error)));
  }
</script>

<StageAndColumn stageHeight="clamp(17.5rem, 62svh - 14rem, 34rem)">
  {#snippet stage()}<MapStage world={world.name} {travels} paceMs={msOfPace(world.pace)} hasFaces={hasWaited || read !== null} told={read?.fromSlug ?? null} />{/snippet}
  {#snippet column()}
    <Column {world} reader={travels.reader} {silence} bind:failure>
      {#snippet passage({ lines })}
        {#each lines as { move } (move.id)}<Scene world={world.name} {move} />{/each}
      {/snippet}
      {#snippet actions()}
        {#if nobody}
          <button type="button" class="button primary" onclick={setOut}>Set out</button>
        {:else if world.mayOperate}
          <ConfirmButton
            class="button"
            question={{ title: 'Start the journeys over?', text: 'Every character goes home and sets out anew, for everybody who watches. Their journeys so far are no longer shown.', verb: 'Start over' }}
            drop={begin}>Start over</ConfirmButton>
        {/if}
        {#if meeting}<JoinIn world={world.name} target={travels.joinTarget(meeting.slug)} where="at {meeting.place}" look="primary" />{/if}
      {/snippet}
    </Column>
  {/snippet}
</StageAndColumn>
