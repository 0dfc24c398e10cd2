<script lang="ts">
  import { tick, untrack } from 'svelte';
  import type { Message } from '../../lib/api/client';
  import { names, plural } from '../../lib/format';
  import type { LiveWorld } from '../../lib/world/world.svelte';
  import { Sampler } from '../../lib/live/sampler';
  import { Guests, noteKind, threadsOf } from '../../lib/table/director';
  import type { Point, Rect, Size, Table as TableShape } from '../../lib/geometry';
  import type { Dispatch, Order } from '../../lib/table/easel';
  import type { Colours, Thread } from '../../lib/table/painter';
  import { cupsOf, SEATS_MAX, Seating } from '../../lib/table/seating';
  import { openStudio, type Studio } from '../../lib/table/studio';
  import { Bubbles } from '../../lib/table/talk.svelte';
  import { theme } from '../../lib/theme.svelte';
  import Bubble from './Bubble.svelte';
  import Person from './Person.svelte';
  import Table from './Table.svelte';

  interface Props {
    house: LiveWorld;
    oncharacter: (name: string) => void;
    onmessage: (message: Message) => void;
    onstart: () => void;
  }
  let { house, oncharacter, onmessage, onstart }: Props = $props();

  /** Notes a second, and bubbles a second: more than that nobody can follow. */
  const NOTES_PER_SECOND = 60;
  const BUBBLES_PER_SECOND = 3;
  const THREADS_MAX = 40;
  /** More is a crowd: no cups, no pulse around who is about to speak. */
  const FEW = 16;
  /** Beyond this many pixels a canvas costs more than its sharpness gives. */
  const CANVAS_PIXELS_MAX = 4_000_000;

  const guests = new Guests(SEATS_MAX);
  const seating = new Seating();
  const notes = new Sampler(NOTES_PER_SECOND);
  const talk = new Sampler(BUBBLES_PER_SECOND, 4);
  const bubbles = new Bubbles();

  let stage: HTMLElement | undefined = $state();
  let above: HTMLCanvasElement | undefined = $state();
  let below: HTMLCanvasElement | undefined = $state();
  let size = $state.raw<Size>({ w: 0, h: 0 });
  let seated = $state.raw<readonly string[]>([]);
  let table = $state.raw<TableShape>(seating.table);
  let cups = $state.raw<readonly Point[]>([]);
  let radius = $state(40);
  let sampling = $state.raw<{ seen: number; drawn: number } | null>(null);
  const faces = new Map<string, HTMLElement>();
  let running = false;
  let moved = false;
  let places = new Map<string, Point>();
  let studio: Studio | null = null;

  const isCrowd = $derived(seated.length > FEW);
  const bubblesMax = $derived(Math.max(1, Math.min(isCrowd ? 4 : 7, Math.floor((size.w * size.h) / 95_000))));
  const inSeat = $derived(new Map(house.cast.map((character) => [character.name, character])));
  const unseated = $derived(house.cast.length - seated.filter((name) => inSeat.has(name)).length);

  function reseat(): void {
    if (size.w < 40 || size.h < 40) return;
    seated = guests.seated;
    seating.seat(seated, size);
    lean(untrack(() => threadsOf(house.active, THREADS_MAX)));
    if (theme.calm) seating.settle();
    table = seating.table;
    radius = seating.radius;
    places = seating.places();
    tellSeats(true);
    setCups();
    bubbles.clear();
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
    cups = isCrowd ? [] : cupsOf(places, table, radius);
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

  function frame(nowMs: number): void {
    const moving = seating.step();
    if (moving) {
      places = seating.places();
      moveFaces();
      tellSeats(false);
    } else if (moved) {
      setCups();
    }
    moved = moving;
    const talking = bubbles.expire(nowMs);
    running = (moving || talking) && stage !== undefined;
    if (running) requestAnimationFrame(frame);
  }

  function tell(order: Order): void {
    studio?.tell(order);
  }

  function tellSeats(fresh: boolean): void {
    tell({ what: 'seats', places, table: seating.table, fresh });
  }

  function rectOf(name: string): Rect | null {
    const at = places.get(name);
    const below = 34;
    return at ? { x: at.x - radius - 2, y: at.y - radius - 2, w: radius * 2 + 4, h: radius * 2 + below } : null;
  }

  /** The words on the table. */
  function middle(): Rect {
    const { centre, rx } = table;
    const half = { w: rx * 0.4, h: Math.min(80, size.h * 0.14) };
    return { x: centre.x - half.w, y: centre.y - half.h, w: half.w * 2, h: half.h * 2 };
  }

  function draw(messages: readonly Message[]): void {
    // The cast sits down before anybody is heard.
    if (!house.ready) return;
    const nowMs = performance.now();
    if (guests.spoke(messages.map((message) => message.from))) reseat();
    const flying: Dispatch[] = [];
    for (const message of messages) {
      if (!notes.take(nowMs) || !places.has(message.from)) continue;
      flying.push(...notesOf(message));
      if (talk.take(nowMs)) bubbles.say(message, nowMs, bubblesMax, around);
    }
    if (flying.length > 0 && !theme.calm && !document.hidden) tell({ what: 'notes', notes: flying });
    run();
  }

  /** A note for each who listens; an aside goes to nobody at the table. */
  function notesOf(message: Message): Dispatch[] {
    const kind = noteKind(message);
    const listeners = kind === 'aside' ? [null] : message.to.slice(0, 8);
    return listeners.map((name) => ({ kind, from: message.from, to: name !== null && places.has(name) ? name : null }));
  }

  const around = {
    get size() {
      return size;
    },
    seatOf: rectOf,
    obstacles: () => [...seated.map(rectOf).filter((rect) => rect !== null), middle()],
  };

  function readColours(): void {
    if (!stage) return;
    const read = (name: string): string =>
      getComputedStyle(stage?.querySelector(`.swatch.${name}`) ?? document.body).color;
    const colours: Colours = { line: read('line'), whisper: read('whisper'), aside: read('aside'), paper: read('paper') };
    tell({ what: 'colours', colours });
  }

  const face = (element: HTMLElement, name: string) => {
    faces.set(name, element);
    return { destroy: () => faces.delete(name) };
  };
  // Before all that is told to it.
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
    if (!stage) return;
    const watcher = new ResizeObserver(([entry]) => {
      const box = entry?.contentRect;
      if (box) size = { w: Math.round(box.width), h: Math.round(box.height) };
    });
    watcher.observe(stage);
    return () => watcher.disconnect();
  });
  $effect(() => {
    if (size.w === 0) return;
    const scale = Math.min(devicePixelRatio, 2, Math.sqrt(CANVAS_PIXELS_MAX / (size.w * size.h)));
    tell({ what: 'size', w: size.w, h: size.h, scale });
    untrack(reseat);
  });
  $effect(() => {
    if (guests.invite(house.cast.map((character) => character.name))) untrack(reseat);
  });
  $effect(() => {
    const threads = threadsOf(house.active, THREADS_MAX);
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
  $effect(() => house.onMessages(draw));
  $effect(() => {
    const timer = setInterval(() => {
      const report = notes.report();
      const leftOut = report.seen > report.drawn + 1;
      if (leftOut || sampling) sampling = leftOut ? report : null;
    }, 1_000);
    return () => clearInterval(timer);
  });

  const talks = $derived(house.active.filter((conversation) => conversation.topic).slice(-3));
</script>

<section class="stage" bind:this={stage} aria-label="The cast around the table" style:--r="{radius}px">
  <Table {table} {radius} {cups} />
  <canvas bind:this={below} class="threads" aria-hidden="true"></canvas>
  <canvas bind:this={above} class="notes" aria-hidden="true"></canvas>

  <div class="middle" style:--w="{Math.round(table.rx)}px" class:paused={house.world?.paused}>
    {#if house.world?.paused}
      <p class="state">Paused</p>
      <p class="soft">Nobody says a word until the world goes on.</p>
    {:else if house.active.length === 0 && house.ready}
      <p class="state">Nobody is talking</p>
      {#if size.w > 520}
        <button type="button" class="button small" onclick={onstart}>Start a conversation</button>
      {/if}
    {:else if size.h > 420}
      <ul class="topics">
        {#each talks as { id, participants, topic, kind } (id)}
          <li class:whisper={kind === 'side'}>
            <span class="who">{names(participants)}</span>
            <span class="speech what">{topic}</span>
          </li>
        {/each}
      </ul>
    {/if}
  </div>

  <ul class="cast" class:few={!isCrowd}>
    {#each seated as name (name)}
      {@const character = inSeat.get(name)}
      <li use:face={name} class="seat">
        <Person
          {name}
          {radius}
          mood={house.moods.get(name) ?? null}
          turn={house.turns.has(name)}
          away={character !== undefined && !character.present}
          pulses={!isCrowd}
          onopen={() => oncharacter(name)}
        />
      </li>
    {/each}
  </ul>

  {#each bubbles.shown as bubble (bubble.message.id)}
    <Bubble {bubble} small={isCrowd} measure={bubbles.measure} onopen={() => onmessage(bubble.message)} />
  {/each}

  <ul class="legend" aria-label="How notes look">
    <li><span class="swatch line"></span>to the table</li>
    <li><span class="swatch whisper"></span>behind a back</li>
    <li><span class="swatch aside"></span>aside</li>
  </ul>
  <span class="swatch paper" hidden></span>

  {#if sampling}
    <p class="sampling">Drawing {sampling.drawn} of {plural(sampling.seen, 'message')} a second; all are counted</p>
  {:else if unseated > 0}
    <p class="sampling">{plural(seated.length, 'seat')} at the table, {plural(unseated, 'other')} in the room</p>
  {/if}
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
  .topics,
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
  /* A layer for each of a crowd costs more in every frame than it saves when they move. */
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
    gap: var(--s2);
    text-align: center;
    pointer-events: none;
  }
  .middle button {
    pointer-events: auto;
  }
  .state {
    font-size: clamp(1rem, 3.2cqw, 1.5rem);
    line-height: 1.2;
    font-weight: 500;
  }
  .topics {
    display: grid;
    gap: var(--s3);
    max-width: 100%;
  }
  .topics li {
    display: grid;
    min-width: 0;
  }
  .who {
    font-size: var(--text-xs);
    font-weight: 500;
    color: var(--brass);
  }
  .whisper .who {
    color: var(--velvet);
  }
  .what {
    font-size: var(--text-m);
    line-height: 1.25;
    display: -webkit-box;
    -webkit-box-orient: vertical;
    -webkit-line-clamp: 2;
    line-clamp: 2;
    overflow: hidden;
  }
  .whisper .what {
    font-style: italic;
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
  .sampling {
    position: absolute;
    right: var(--s4);
    bottom: var(--s3);
    font-size: var(--text-xs);
    color: var(--ink-soft);
  }
  @media (max-width: 46rem) {
    .legend {
      left: var(--s3);
      gap: var(--s1) var(--s3);
    }
    .sampling {
      right: var(--s3);
      bottom: auto;
      top: var(--s2);
    }
  }
</style>
