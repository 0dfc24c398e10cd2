<script lang="ts">
  import { untrack } from 'svelte';
  import type { World } from '../../lib/api/client';
  import { casts } from '../../lib/casts.svelte';
  import { isWatched, stageOf } from '../../lib/front';
  import { Glimpse } from '../../lib/home/glimpse.svelte';
  import { offerPictures } from '../../lib/pictures';
  import { to } from '../../lib/route';
  import Face from '../Face.svelte';
  import Emphasised from '../markdown/Emphasised.svelte';
  import Backdrop from './Backdrop.svelte';

  let { world }: { world: World } = $props();

  const FACES = 4;
  const INVITATIONS: Partial<Record<World['stage'], string>> = { nest: 'Visit the nest', case: 'Take the case' };
  const MARKS = { now: 'Live', replay: 'Replay', saying: '' };

  const stage = $derived(stageOf(world));
  const glimpse = untrack(() => new Glimpse(world));
  const line = $derived(glimpse.line);
  // A cast may be large, so fetch it only once there is something to read, or it is clear that there is nothing.
  const cast = $derived(glimpse.hasLooked ? casts.of(world.name) : undefined);
  // Visible characters keep their places; a new one replaces somebody who has no part in the line.
  let before: readonly string[] = [];
  const faces = $derived.by(() => {
    const wanted = line?.who.slice(0, FACES) ?? [];
    const placed = before.length > 0 ? before : (cast ?? []).slice(0, FACES).map(({ name }) => name);
    const coming = wanted.filter((name) => !placed.includes(name));
    before = placed.map((name) => (wanted.includes(name) ? name : (coming.shift() ?? name)));
    return before;
  });
  const mark = $derived(world.paused ? 'Paused' : MARKS[line?.when ?? 'saying']);
  const action = $derived(isWatched(world) ? 'Look in' : (INVITATIONS[stage] ?? (world.talk ? 'Talk with one' : 'See who lives here')));
  const quiet = $derived(stage === 'nest' ? 'Here creatures of your own talk about you while you are away.' : '');

  offerPictures((name) => casts.picture(world.name, name));
  $effect(() => () => glimpse.leave());

  const hold = (isHeld: boolean) => () => (glimpse.isHeld = isHeld);
</script>

<article class="window" data-stage={stage} onpointerenter={hold(true)} onpointerleave={hold(false)} onfocusin={hold(true)} onfocusout={hold(false)}>
  <div class="scene">
    <div class="view">
      <Backdrop {stage} />
      {#each faces as name, place (place)}
        <span class={['seat', { speaks: line?.who[0] === name }]}><Face {name} size="var(--face)" /></span>
      {/each}
    </div>
    <div class="said">
      {#if line}
        <p class="by"><span class="name">{line.by}</span>{#if mark}<span class={['mark', { now: mark === 'Live' }]}>{mark}</span>{/if}</p>
        <p class="speech words"><Emphasised text={line.text} /></p>
      {:else}
        <p class="speech words">{quiet || (world.paused ? 'Paused: nobody says a word just now.' : '…')}</p>
      {/if}
    </div>
  </div>
  <div class="plate">
    <div class="titles">
      <h2 class="two-lines">{world.title}</h2>
      <p class="soft about two-lines">{world.about}</p>
    </div>
    <a class="button primary enter" href={to.world(world.name)}>{action}<span class="hidden-text">: {world.title}</span></a>
  </div>
</article>

<style>
  .window {
    position: relative;
    display: grid;
    grid-template: auto 1fr / minmax(0, 1fr);
    overflow: hidden;
    background: var(--panel);
    border: 1px solid var(--line);
    border-radius: var(--round-m);
  }
  .window:hover {
    border-color: var(--brass);
  }
  .scene {
    padding-bottom: var(--s3);
    background: var(--ground);
  }
  .view {
    position: relative;
    display: flex;
    align-items: end;
    justify-content: center;
    gap: var(--s4);
    --face: clamp(3.25rem, min(13svh - 3rem, 5vw), 5.5rem);
    height: calc(var(--face) * 1.3 + var(--s3));
    padding-bottom: var(--s3);
  }
  .seat {
    position: relative;
    border-radius: 50%;
    box-shadow: 0 0 0 2px var(--panel);
  }
  .speaks {
    box-shadow: 0 0 0 3px var(--brass-bright);
  }
  .speaks::after {
    content: '';
    position: absolute;
    left: calc(50% - 0.5rem);
    bottom: calc(var(--s3) * -1 - 1px);
    border: 0.5rem solid transparent;
    border-bottom-color: var(--panel);
  }
  .said {
    position: relative;
    height: 6rem;
    margin-inline: var(--s3);
    padding: 0.375rem var(--s3);
    background: var(--panel);
    border-radius: var(--round-m);
  }
  .by {
    display: flex;
    justify-content: space-between;
    gap: var(--s3);
    font-size: var(--text-xs);
  }
  .name {
    overflow: hidden;
    text-overflow: ellipsis;
    white-space: nowrap;
    font-weight: 600;
  }
  .mark {
    color: var(--brass);
  }
  .now {
    color: var(--good);
  }
  .now::before {
    content: '';
    display: inline-block;
    width: 0.5rem;
    height: 0.5rem;
    margin-right: var(--s1);
    border-radius: 50%;
    background: currentColor;
  }
  .words {
    display: -webkit-box;
    -webkit-box-orient: vertical;
    -webkit-line-clamp: 3;
    line-clamp: 3;
    overflow: hidden;
    font-size: var(--text-m);
    line-height: 1.28;
    white-space: pre-line;
  }
  .plate {
    display: grid;
    grid-template-columns: minmax(0, 1fr) auto;
    align-items: center;
    align-content: center;
    gap: var(--s2) var(--s3);
    padding: var(--s2) var(--s4) var(--s3);
  }
  h2 {
    font-size: var(--text-l);
  }
  .about {
    font-size: var(--text-xs);
    line-height: 1.3;
  }
  /* Makes the whole card clickable. */
  .enter::after {
    content: '';
    position: absolute;
    inset: 0;
  }
</style>
