<script lang="ts">
  import { untrack } from 'svelte';
  import { along, type Site } from '../../lib/map/geography';
  import type { Walk } from '../../lib/map/travels.svelte';
  import NamedFace from './NamedFace.svelte';

  interface Props {
    walk: Walk;
    /** The name of the place where it ends. */
    goal: string;
    /** The places on the way. */
    route: readonly Site[];
    /** Side of a face, in pixels. */
    side: number;
    /** How long the move is on its way. */
    paceMs: number;
    onend: () => void;
  }
  let { walk, goal, route, side, paceMs, onend }: Props = $props();

  /** The most members of a party that are drawn. */
  const SHOWN_MAX = 5;
  const PIXELS_PER_MS = 0.19;
  const MS_MIN = 1_200;
  const MS_MAX = 3_600;
  /** At a slow pace, a walk lasts until just before its move arrives, but no longer than this. */
  const STROLL_MS_MAX = 20_000;
  const STROLL_SHARE = 0.9;
  const STEPS_EACH = 10;

  /** Animates the element along the road, easing in and out. */
  function walks(element: HTMLElement): () => void {
    const points = route.slice(1).flatMap((goal, leg) => Array.from({ length: STEPS_EACH + 1 }, (_, step) => along(route[leg] ?? goal, goal, step / STEPS_EACH)));
    const far = points.reduce((sum, { x, y }, at) => sum + Math.hypot(x - (points[at - 1]?.x ?? x), y - (points[at - 1]?.y ?? y)), 0);
    const frames = points.map(({ x, y }, step) => {
      const hop = step % 2 === 1 ? -2 : 0;
      return { transform: `translate(${x.toFixed(1)}px, ${(y + hop).toFixed(1)}px)` };
    });
    const briskMs = Math.min(MS_MAX, Math.max(MS_MIN, far / PIXELS_PER_MS));
    const walking = element.animate(frames, {
      duration: Math.max(briskMs, Math.min(STROLL_MS_MAX, paceMs * STROLL_SHARE)),
      easing: 'cubic-bezier(.4,.05,.5,1)',
      fill: 'both',
    });
    walking.onfinish = onend;
    return () => walking.cancel();
  }
</script>

<!-- A walk that has begun doesn't start again when the map is resized or the pace changes. -->
<div class={['party', { nowhere: route.length < 2 }]} {@attach (element) => untrack(() => walks(element))}>
  {#each walk.who.slice(0, SHOWN_MAX) as name (name)}
    <span class="walker" role="img" aria-label="{name}, on the way to {goal}"><NamedFace {name} {side} /></span>
  {/each}
</div>

<style>
  /* Travellers walk side by side, drawn above the places that they pass. */
  .party {
    position: absolute;
    z-index: 2;
    left: 0;
    top: 0;
    translate: -50% -75%;
    display: flex;
    gap: 2px;
    will-change: transform;
  }
  .walker {
    border-radius: 50%;
    box-shadow:
      0 0 0 2px var(--brass-bright),
      var(--shadow);
  }
  .nowhere {
    visibility: hidden;
  }
</style>
