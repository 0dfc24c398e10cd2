<script lang="ts">
  import { tick, untrack } from 'svelte';
  import type { Character, Message, World } from '../../lib/api/client';
  import { casts } from '../../lib/casts.svelte';
  import { noteKind } from '../../lib/conversations/kinds';
  import { names, plural } from '../../lib/format';
  import type { Point, Size, Table as TableShape } from '../../lib/geometry';
  import { Sampler } from '../../lib/live/sampler';
  import { to } from '../../lib/route';
  import { sized } from '../../lib/size';
  import { Guests, threadsOf } from '../../lib/table/director';
  import type { Dispatch, Order } from '../../lib/table/easel';
  import type { Colours, Thread } from '../../lib/table/painter';
  import { cupsOf, LOW, SEATS_MAX, Seating } from '../../lib/table/seating';
  import { openStudio, type Studio } from '../../lib/table/studio';
  import { theme } from '../../lib/theme.svelte';
  import type { LiveWorld } from '../../lib/world/world.svelte';
  import Person from './Person.svelte';
  import Table from './Table.svelte';

  let { world, live, cast }: { world: World; live: LiveWorld; cast: readonly Character[] } = $props();

  /** Notes per second in a crowd; nobody could follow more. */
  const NOTES_PER_SECOND = 30;
  const THREADS_MAX = 40;
  /**
   * A larger cast counts as a crowd: it has no cups, and notes fly for every line, not only the one
   * being read.
   */
  const FEW = 16;
  /** Beyond this many pixels, the extra sharpness isn't worth the canvas's cost. */
  const CANVAS_PIXELS_MAX = 4_000_000;

  const guests = new Guests(SEATS_MAX);
  const seating = new Seating();
  const sampler = new Sampler(NOTES_PER_SECOND);

  let stage: HTMLElement | undefined = $state();
  let above: HTMLCanvasElement | undefined = $state();
  let below: HTMLCanvasElement | undefined = $state();
  let size = $state.raw<Size>({ w: 0, h: 0 });
  let seated = $state.raw<readonly string[]>([]);
  let table = $state.raw<TableShape>(seating.table);
  let cups = $state.raw<readonly Point[]>([]);
  let radius = $state(40);
  const faces = new Map<string, HTMLElement>();
  let running = false;
  let moved = false;
  let places = new Map<string, Point>();
  let studio: Studio | null = null;

  const isCrowd = $derived(seated.length > FEW);
  const inSeat = $derived(new Map(cast.map((character) => [character.name, character])));
  const unseated = $derived(cast.length - seated.filter((name) => inSeat.has(name)).length);
  const line = $derived(live.reader.current);
  const thread = $derived(line?.conversationId);
  const read = $derived(thread === undefined ? undefined : live.conversation(thread));
  const threads = $derived(threadsOf(isCrowd ? live.active : read ? [read] : [], THREADS_MAX));

  function reseat(): void {
    if (size.w < 40 || size.h < 40) return;
    seated = guests.seated;
    seating.seat(seated, size);
    lean(threads);
    if (theme.calm) seating.settle();
    table = seating.table;
    radius = seating.radius;
    places = seating.places();
    tellSeats(true);
    setCups();
    void tick().then(() => {
      moveFaces();
      run();
    });
  }

  /** Those who talk lean towards each other; in a crowd there is no room for it. */
  function lean(threads: readonly Thread[]): void {
    if (seated.length <= FEW) seating.lean(threads.map(({ a, b }) => [a, b] as const));
  }

  function setCups(): void {
    cups = isCrowd || size.h < LOW ? [] : cupsOf(places, table, radius);
  }

  function moveFaces(): void {
    for (const [name, { x, y }] of places) {
      const face = faces.get(name);
      if (face) face.style.transform = `translate(${x.toFixed(1)}px, ${y.toFixed(1)}px)`;
    }
  }

  function run(): void {
    if (running) return;
    running = true;
    requestAnimationFrame(frame);
  }

  function frame(): void {
    if (studio === null) {
      running = false;
      return;
    }
    const moving = seating.step();
    if (moving) {
      places = seating.places();
      moveFaces();
      tellSeats(false);
    } else if (moved) {
      setCups();
    }
    moved = moving;
    running = moving;
    if (running) requestAnimationFrame(frame);
  }

  function tell(order: Order): void {
    studio?.tell(order);
  }

  function tellSeats(fresh: boolean): void {
    tell({ what: 'seats', places, table: seating.table, fresh });
  }

  /** A note for each seated listener; an aside goes to nobody at the table. */
  function notesOf(message: Message): Dispatch[] {
    const [kind, from] = [noteKind(message), message.from];
    if (!places.has(from)) return [];
    if (kind === 'aside') return [{ kind, from, to: null }];
    return message.to.filter((name) => places.has(name)).slice(0, 8).map((name) => ({ kind, from, to: name }));
  }

  function send(notes: readonly Dispatch[]): void {
    if (notes.length > 0 && !theme.calm && !document.hidden) tell({ what: 'notes', notes });
  }

  function readColours(): void {
    if (!stage) return;
    const of = (name: string): string =>
      getComputedStyle(stage?.querySelector(`.swatch.${name}`) ?? document.body).color;
    const colours: Colours = { line: of('line'), whisper: of('whisper'), aside: of('aside'), paper: of('paper') };
    tell({ what: 'colours', colours });
  }

  const face = (name: string) => (element: HTMLElement) => {
    faces.set(name, element);
    return () => faces.delete(name);
  };
  // This must run before anything sends orders to the studio.
  $effect(() => {
    if (!above || !below) return;
    const opened = openStudio(above, below);
    studio = opened;
    return () => {
      studio = null;
      opened.close();
    };
  });
  $effect(() => {
    if (size.w === 0) return;
    const scale = Math.min(devicePixelRatio, 2, Math.sqrt(CANVAS_PIXELS_MAX / (size.w * size.h)));
    tell({ what: 'size', w: size.w, h: size.h, scale });
    untrack(reseat);
  });
  $effect(() => {
    if (guests.invite(cast.map((character) => character.name))) untrack(reseat);
  });
  $effect(() => {
    tell({ what: 'threads', threads, calm: theme.calm || isCrowd });
    untrack(() => {
      lean(threads);
      if (theme.calm) {
        seating.settle();
        places = seating.places();
        moveFaces();
        tellSeats(false);
      }
      run();
    });
  });
  $effect(() => {
    void theme.scheme;
    readColours();
    const night = matchMedia('(prefers-color-scheme: dark)');
    night.addEventListener('change', readColours);
    return () => night.removeEventListener('change', readColours);
  });
  // The speaker of the line being read always has a seat.
  $effect(() => {
    const said = line;
    if (said === null) return;
    untrack(() => {
      if (guests.spoke([said.from, ...said.to.slice(0, 8)])) reseat();
      send(notesOf(said));
    });
  });
  $effect(() => {
    if (!isCrowd) return;
    return live.onMessages((messages) => send(messages.flatMap(notesOf).filter(() => sampler.take(performance.now()))));
  });
</script>

<section class="stage" bind:this={stage} {@attach sized((measured) => (size = measured))} aria-label="The cast around the table" style:--r="{radius}px">
  <Table {table} {radius} {cups} />
  <canvas bind:this={below} class="threads" aria-hidden="true"></canvas>
  <canvas bind:this={above} class="notes" aria-hidden="true"></canvas>

  <div class="middle" style:--w="{Math.round(table.rx * 0.9)}px">
    {#if world.paused}
      <p class="state">Paused</p>
    {:else if read && !isCrowd}
      <p class={['who', { whisper: read.kind === 'side' }]}>{names(read.participants)}</p>
      <p class="speech what">{read.kind === 'side' ? 'behind somebody’s back' : (read.topic ?? '')}</p>
    {/if}
  </div>

  <ul class={['cast', { few: !isCrowd }]}>
    {#each seated as name (name)}
      <li {@attach face(name)} class="seat">
        <Person
          {name}
          {radius}
          href={casts.page(world.name, name)}
          mood={live.moods.get(name) ?? null}
          speaks={line?.from === name}
          away={inSeat.get(name)?.present === false}
        />
      </li>
    {/each}
  </ul>

  <ul class="legend" aria-label="How notes look">
    <li><span class="swatch line"></span>to the table</li>
    <li><span class="swatch whisper"></span>behind a back</li>
    <li><span class="swatch aside"></span>aside</li>
  </ul>
  <span class="swatch paper" hidden></span>

  {#if unseated > 0}<a class="others" href={to.people(world.name)}>and {plural(unseated, 'other')} in the room</a>{/if}
</section>

<style>
  .stage {
    position: relative;
    overflow: hidden;
    contain: strict;
    container-type: size;
    min-height: 0;
    width: 100%;
    height: 100%;
    background: radial-gradient(
      ellipse 62% 66% at 50% 48%,
      light-dark(#f6f9f3, #24402f) 0%,
      light-dark(#e6ede5, #172b21) 55%,
      var(--wall) 100%
    );
  }
  canvas {
    position: absolute;
    inset: 0;
    width: 100%;
    height: 100%;
    pointer-events: none;
  }
  .cast,
  .legend {
    list-style: none;
    margin: 0;
    padding: 0;
  }
  .seat {
    position: absolute;
    left: 0;
    top: 0;
    width: 0;
    height: 0;
  }
  /*
   * In a crowd, a compositing layer per face costs more in every frame than it saves when the faces
   * move.
   */
  .few .seat {
    will-change: transform;
  }
  .middle {
    position: absolute;
    left: 50%;
    top: 50%;
    width: var(--w);
    translate: -50% -50%;
    display: grid;
    justify-items: center;
    text-align: center;
    pointer-events: none;
  }
  /* Threads pass below the words. */
  .middle p {
    padding-inline: var(--s2);
    background: var(--marble);
    border-radius: var(--round-full);
    box-shadow: 0 0 0.5rem 0.25rem var(--marble);
  }
  .middle p:empty {
    display: none;
  }
  .state {
    font-size: clamp(1rem, 3.2cqw, 1.5rem);
    line-height: 1.2;
    font-weight: 500;
  }
  .who {
    position: relative;
    font-size: clamp(0.75rem, 1.7cqw, 1.125rem);
    font-weight: 500;
    color: var(--brass);
  }
  .who.whisper {
    color: var(--velvet);
  }
  .what {
    font-size: clamp(0.875rem, 2.7cqw, 1.75rem);
    line-height: 1.2;
    display: -webkit-box;
    -webkit-box-orient: vertical;
    -webkit-line-clamp: 2;
    line-clamp: 2;
    overflow: hidden;
  }
  .legend {
    position: absolute;
    left: var(--s4);
    bottom: var(--s3);
    display: flex;
    flex-wrap: wrap;
    gap: var(--s1) var(--s4);
    font-size: var(--text-xs);
    color: var(--ink-soft);
    pointer-events: none;
  }
  .legend li {
    display: flex;
    align-items: center;
    gap: var(--s2);
  }
  .swatch {
    width: 1.5rem;
    border-top: 2px solid currentColor;
  }
  .swatch.line {
    color: var(--brass-bright);
  }
  .swatch.whisper {
    border-top-style: dashed;
    color: var(--velvet);
  }
  .swatch.aside {
    border-top-style: dotted;
    color: var(--porcelain);
  }
  .swatch.paper {
    color: var(--paper);
  }
  .others {
    position: absolute;
    right: var(--s4);
    bottom: var(--s3);
    font-size: var(--text-xs);
    color: var(--ink-soft);
  }
  @container (height < 340px) {
    .legend {
      visibility: hidden;
    }
  }
  @media (max-width: 46rem) {
    .legend {
      left: var(--s3);
      gap: var(--s1) var(--s3);
    }
    .others {
      right: var(--s3);
      bottom: auto;
      top: var(--s2);
    }
  }
</style>
