<script lang="ts">
  import { casts } from '../../lib/casts.svelte';
  import { fullTime, names, timeOfDay } from '../../lib/format';
  import { type Move, outcomeOf } from '../../lib/live/happening';
  import { worlds } from '../../lib/worlds.svelte';
  import Face from '../Face.svelte';

  let { world, move }: { world: string; move: Move } = $props();

  const FACES_MAX = 6;

  const tellsGoal = $derived(move.scene.toLowerCase().includes(move.to.toLowerCase()));
  const onward = $derived(tellsGoal ? '' : ` ${move.characters.length === 1 ? 'goes' : 'go'} on to ${move.to}`);
</script>

<div class="scene">
  <div class="where">
    <h2>{move.from ?? move.to}</h2>
    {#if move.by === 'script' && worlds.named(world)?.ownLife?.usesModel}<span class="soft scripted">Scripted</span>{/if}
    <time class="soft figure" datetime={move.at} title={fullTime(move.at)}>{timeOfDay(move.at)}</time>
  </div>
  {#if move.storyline}
    {const { title, part, parts } = $derived(move.storyline)}
    <p class="storyline"><b>{title}</b> <span class="soft">· part {part} of {parts}</span></p>
  {/if}
  <p class="speech what">{move.scene}</p>
  {#if outcomeOf(move)}<p class="speech outcome">{outcomeOf(move)}</p>{/if}
  {#if move.from && move.characters.length > 0}
    <p class="soft leaves">
      <span class="faces">
        {#each move.characters.slice(0, FACES_MAX) as name (name)}
          <a href={casts.page(world, name)} aria-label={name} title={name}><Face {name} size="1.75rem" /></a>
        {/each}
      </span>
      <span>{names(move.characters)}{onward}</span>
    </p>
  {/if}
</div>

<style>
  .scene {
    display: grid;
    gap: var(--s1);
    padding-block: var(--s3);
    border-top: 1px solid var(--line);
    contain: layout style;
  }
  .scene:first-child {
    border: 0;
  }
  .where {
    display: flex;
    align-items: baseline;
    justify-content: space-between;
    gap: var(--s3);
    font-size: var(--text-xs);
  }
  .scripted {
    margin-left: auto;
  }
  h2 {
    font-size: var(--text-s);
    font-weight: 600;
    color: var(--brass);
  }
  .storyline {
    padding-left: var(--s2);
    border-left: 3px solid var(--brass);
    font-size: var(--text-s);
    line-height: 1.3;
  }
  .what {
    font-size: 1.125rem;
    line-height: 1.36;
    text-wrap: pretty;
  }
  .outcome {
    font-style: italic;
    text-wrap: pretty;
  }

  .leaves {
    display: flex;
    align-items: center;
    gap: var(--s2);
    font-size: var(--text-s);
    line-height: 1.3;
  }
  .faces {
    display: flex;
    flex: none;
    gap: 2px;
  }
  a {
    border-radius: 50%;
  }
</style>
