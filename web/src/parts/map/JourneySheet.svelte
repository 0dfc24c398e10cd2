<script lang="ts">
  import { describeError } from '../../lib/api/plain';
  import { fullTime, plural, timeOfDay } from '../../lib/format';
  import { outcomeOf } from '../../lib/live/happening';
  import { askJourney, type Journey } from '../../lib/map/places';
  import Face from '../Face.svelte';
  import Notice from '../Notice.svelte';
  import Sheet from '../Sheet.svelte';

  interface Props {
    world: string;
    /** Name of the character. */
    name: string;
    onclose: () => void;
  }
  let { world, name, onclose }: Props = $props();

  let journey = $state.raw<Journey | null>(null);
  const legs = $derived(journey?.legs ?? null);
  let failure = $state<string | null>(null);

  async function load(): Promise<void> {
    try {
      journey = await askJourney(world, name);
      failure = null;
    } catch (error) {
      failure = describeError(error);
    }
  }

  $effect(() => void load());
</script>

<Sheet title={name} about="Where they have been, and what happened there" {onclose}>
  {#snippet head()}<Face {name} size="3.5rem" />{/snippet}
  {#if failure && !legs}
    <Notice level={3} urgent title="The journey can’t be shown" text={failure} action="Try again" onaction={load} />
  {:else if !legs}
    <p class="soft">Asking …</p>
  {:else if legs.length === 0}
    <p class="soft">{name} has not left home yet.</p>
  {:else}
    <ol class="line" aria-label="The journey, oldest first">
      {#each legs as leg, index (leg.id)}
        <li class={['stop', { going: leg.state === 'sent' }]}>
          <p class="at">
            <span class="place">{leg.from}</span>
            <time class="soft figure" datetime={leg.at} title={fullTime(leg.at)}>{timeOfDay(leg.at)}</time>
          </p>
          {#if leg.scene}<p class="speech">{leg.scene} <i>{outcomeOf(leg)}</i></p>{/if}
          {#if leg.state === 'sent' && index === legs.length - 1}<p class="soft onway">on the way</p>{/if}
        </li>
        {#if index === legs.length - 1}
          <li class={['stop last', { going: leg.state === 'sent' }]}><p class="at"><span class="place">{leg.to}</span></p></li>
        {/if}
      {/each}
    </ol>
    {#if journey && journey.earlier > 0}<p class="soft">And {plural(journey.earlier, 'move')} before those.</p>{/if}
  {/if}
</Sheet>

<style>
  .line {
    display: grid;
  }
  .stop {
    position: relative;
    display: grid;
    gap: var(--s1);
    padding: 0 0 var(--s5) var(--s5);
    border-left: 2px solid var(--brass-bright);
    margin-left: 0.5rem;
  }
  .stop.going:not(.last) {
    border-left-style: dotted;
  }
  .stop::before {
    content: '';
    position: absolute;
    left: calc(-0.5rem - 1px);
    top: 0.25rem;
    width: 1rem;
    height: 1rem;
    border: 2px solid var(--brass-bright);
    border-radius: 50%;
    background: var(--panel);
  }
  .last {
    border-color: transparent;
    padding-bottom: 0;
  }
  .last:not(.going)::before {
    background: var(--brass-bright);
  }
  .at {
    display: flex;
    justify-content: space-between;
    gap: var(--s3);
  }
  .place {
    font-weight: 600;
  }
  .onway {
    font-size: var(--text-s);
  }
</style>
