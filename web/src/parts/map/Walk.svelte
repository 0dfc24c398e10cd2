<script lang="ts">
  import { along, type Site } from '../../lib/map/geography';
  import type { Walk } from '../../lib/map/travels.svelte';
  import Face from '../Face.svelte';

  interface Props {
    walk: Walk;
    /** The places on the way. */
    route: readonly Site[];
    /** Side of a face, in pixels. */
    side: number;
    onend: () => void;
  }
  let { walk, route, side, onend }: Props = $props();

  /** How many of a party are drawn; the others walk behind them, unseen. */
  const SHOWN_MAX = 5;
  const PIXELS_PER_MS = 0.19;
  const MS_MIN = 1_200;
  const MS_MAX = 3_600;
  const STEPS_EACH = 10;

  /** Along the road, easing in and out; each walks a little behind the one before. */
  function walks(element: HTMLElement, index: number): { destroy: () => void } {
    const points = route.slice(1).flatMap((goal, leg) => Array.from({ length: STEPS_EACH + 1 }, (_, step) => along(route[leg] ?? goal, goal, step / STEPS_EACH)));
    const far = points.reduce((sum, { x, y }, at) => sum + Math.hypot(x - (points[at - 1]?.x ?? x), y - (points[at - 1]?.y ?? y)), 0);
    const offset = { x: -side / 2 + (index % 2 ? side * 0.3 : -side * 0.1), y: -side / 2 + index * 3 };
    const frames = points.map(({ x, y }, step) => {
      const hop = step % 2 === 1 ? -2 : 0;
      return { transform: `translate(${(x + offset.x).toFixed(1)}px, ${(y + offset.y + hop).toFixed(1)}px)` };
    });
    const walking = element.animate(frames, {
      duration: Math.min(MS_MAX, Math.max(MS_MIN, far / PIXELS_PER_MS)),
      delay: index * 130,
      easing: 'cubic-bezier(.4,.05,.5,1)',
      fill: 'both',
    });
    if (index === Math.min(walk.who.length, SHOWN_MAX) - 1) walking.onfinish = onend;
    return { destroy: () => walking.cancel() };
  }
</script>

{#each walk.who.slice(0, SHOWN_MAX) as name, index (name)}
  <span class="walker" use:walks={index} class:nowhere={route.length < 2} aria-hidden="true"><Face {name} size="{side}px" /></span>
{/each}

<style>
  .walker {
    position: absolute;
    left: 0;
    top: 0;
    will-change: transform;
    border-radius: 50%;
    box-shadow:
      0 0 0 2px var(--brass-bright),
      var(--shadow);
    pointer-events: none;
  }
  .nowhere {
    visibility: hidden;
  }
</style>
