<script lang="ts">
  import { HUES, looksOf } from '../../lib/companions/avatar';
  import type { Mood } from '../../lib/companions/companions.svelte';

  interface Props {
    /** The character that it is a copy of. */
    character: string;
    /** The companion's id, which determines its individual look. */
    creature: string;
    mood: Mood;
    talks?: boolean;
    /** Its eyes are shut. */
    still?: boolean;
  }
  let { character, creature, mood, talks = false, still = false }: Props = $props();

  const looks = $derived(looksOf(character, creature));
  const bodies = [
    'M50 22C74 22 88 38 88 60S72 94 50 94 12 82 12 60 26 22 50 22Z',
    'M50 20C68 20 70 40 79 58C91 82 74 94 50 94S9 82 21 58C30 40 32 20 50 20Z',
    'M30 90C14 92 6 78 14 68C4 56 14 42 26 44C26 28 42 22 50 24C60 18 78 26 74 42C88 40 96 56 86 68C94 78 86 92 70 90C58 97 42 97 30 90Z',
    'M34 22H66C80 22 86 32 86 46V72C86 86 78 94 64 94H36C22 94 14 86 14 72V46C14 32 20 22 34 22Z',
    'M50 16C68 16 78 34 78 58S68 95 50 95 22 82 22 58 32 16 50 16Z',
  ];
  const ears = [
    'M18 36A13 13 0 1 1 38 24ZM62 24A13 13 0 1 1 82 36Z',
    'M20 44L18 10L44 26ZM56 26L82 10L80 44Z',
    'M30 30C18 -2 36 -6 41 24ZM59 24C64 -6 82 -2 70 30Z',
    'M28 30C18 24 16 14 20 6C26 14 34 18 40 24ZM72 30C82 24 84 14 80 6C74 14 66 18 60 24Z',
    'M38 25C34 16 30 12 25 9A6 6 0 1 0 22 12C28 15 33 19 35 27ZM62 25C66 16 70 12 75 9A6 6 0 1 1 78 12C72 15 67 19 65 27Z',
    'M48 24C46 14 36 8 24 10C28 20 38 24 48 24ZM51 24C52 10 64 2 78 6C74 18 62 24 51 24Z',
    'M14 56L6 44L17 42L13 28L26 31L28 16L39 24L46 10L53 22L64 12L67 26L80 20L79 34L92 36L85 47L95 56Z',
  ];
</script>

<span class={[`drawn shade${looks.shade}`, { talks }]} style:--hue={HUES[looks.hue]} aria-hidden="true">
  <svg viewBox="0 0 100 100">
    <path class="ears" d={ears[looks.ears]} />
    <path class="body" d={bodies[looks.body]} />
    {#if looks.pattern === 1}
      <path class="mark" d="M50 62C62 62 68 70 67 80C66 89 58 92 50 92S34 89 33 80C32 70 38 62 50 62Z" />
    {:else if looks.pattern === 2}
      <path class="mark" d="M34 80a5 4 0 1 0 10 0a5 4 0 1 0-10 0M56 84a6 5 0 1 0 12 0a6 5 0 1 0-12 0M46 71a3 3 0 1 0 6 0a3 3 0 1 0-6 0" />
    {:else if looks.pattern === 3}
      <path class="mark stripe" d="M30 78Q50 86 70 78M33 86Q50 92 67 86" />
    {/if}
    <g class="cheeks"><ellipse cx="30" cy="62" rx="6" ry="4" /><ellipse cx="70" cy="62" rx="6" ry="4" /></g>
    {#if still}
      <path class="ink" d="M31 51Q37 57 43 51M57 51Q63 57 69 51" />
      <path class="ink" d="M44 66Q50 70 56 66" />
    {:else if mood === 'happy'}
      <path class="ink" d="M31 54Q37 45 43 54M57 54Q63 45 69 54" />
      <path class="mouth" d="M40 63H60C60 74 40 74 40 63Z" />
    {:else}
      <g class="eyes"><ellipse cx="37" cy="51" rx="5" ry="6.5" /><ellipse cx="63" cy="51" rx="5" ry="6.5" /></g>
      <g class="glints"><circle cx="39" cy="49" r="1.8" /><circle cx="65" cy="49" r="1.8" /></g>
      {#if mood === 'unhappy'}
        <path class="ink" d="M29 38L43 43M71 38L57 43" />
        <path class="ink" d="M41 71Q50 62 59 71" />
        <path class="tear" d="M29 58Q25 65 29 67T29 58Z" />
      {:else}
        <path class="ink" d="M43 67H57" />
      {/if}
    {/if}
    {#if looks.wears === 1}
      <path class="worn" d="M50 28L33 20Q29 28 33 36ZM50 28L67 20Q71 28 67 36Z" /><circle class="worn" cx="50" cy="28" r="4.5" />
    {:else if looks.wears === 2}
      <path class="rims" d="M27 51a10 10 0 1 0 20 0a10 10 0 1 0-20 0M53 51a10 10 0 1 0 20 0a10 10 0 1 0-20 0M47 50q3-3 6 0" />
    {:else if looks.wears === 3}
      <path class="worn" d="M21 78Q50 92 79 78L80 86Q50 100 20 86ZM62 88L74 86L76 103L66 104Z" />
    {:else if looks.wears === 4}
      <path class="worn" d="M31 25L38 2L62 2L69 25Q50 30 31 25Z" /><path class="band" d="M33 19Q50 24 67 19" />
    {:else if looks.wears === 5}
      <g class="petals"><circle cx="72" cy="25" r="5" /><circle cx="81" cy="30" r="5" /><circle cx="78" cy="39" r="5" /><circle cx="68" cy="39" r="5" /><circle cx="64" cy="30" r="5" /></g><circle class="heart" cx="73" cy="33" r="4" />
    {:else if looks.wears === 6}
      <g class="freckles"><circle cx="27" cy="59" r="1.6" /><circle cx="32" cy="64" r="1.6" /><circle cx="24" cy="65" r="1.6" /><circle cx="73" cy="59" r="1.6" /><circle cx="68" cy="64" r="1.6" /><circle cx="76" cy="65" r="1.6" /></g>
    {:else if looks.wears === 7}
      <path class="ink" d="M50 22Q46 8 56 4M50 22Q56 10 66 12" />
    {/if}
    {#if talks}<ellipse class="says" cx="50" cy="68" rx="7" ry="6" />{/if}
  </svg>
</span>

<style>
  .drawn {
    --light: 0.74;
    --coat: oklch(var(--light) 0.11 var(--hue));
    --deep: oklch(calc(var(--light) - 0.2) 0.11 var(--hue));
    --pale: oklch(calc(var(--light) + 0.14) 0.06 var(--hue));
    --cloth: oklch(0.55 0.16 calc(var(--hue) + 150));
    display: block;
    width: 100%;
    height: 100%;
  }
  .shade1 {
    --light: 0.66;
  }
  .shade2 {
    --light: 0.82;
  }
  svg {
    display: block;
    width: 100%;
    height: 100%;
    overflow: visible;
  }
  .body {
    fill: var(--coat);
    stroke: #1d2a23;
    stroke-width: 2;
  }
  .ears {
    fill: var(--deep);
    stroke: #1d2a23;
    stroke-width: 2;
    stroke-linejoin: round;
  }
  .mark {
    fill: var(--pale);
  }
  .stripe {
    fill: none;
    stroke: var(--deep);
    stroke-width: 3.5;
    stroke-linecap: round;
  }
  .cheeks {
    fill: #e8566b66;
  }
  .ink {
    fill: none;
    stroke: #16201b;
    stroke-width: 3;
    stroke-linecap: round;
    stroke-linejoin: round;
  }
  .eyes {
    fill: #16201b;
  }
  .glints {
    fill: #fff;
  }
  .mouth {
    fill: #6d1f2b;
    stroke: #16201b;
    stroke-width: 2;
    stroke-linejoin: round;
  }
  .tear {
    fill: #cfe8ff;
    stroke: #33658a;
    stroke-width: 1;
  }
  .says {
    fill: #6d1f2b;
    stroke: #16201b;
    stroke-width: 2;
    transform-origin: 50px 68px;
    animation: says 260ms ease-in-out infinite alternate;
  }
  @keyframes says {
    from {
      transform: scaleY(0.35);
    }
  }
  .worn {
    fill: var(--cloth);
    stroke: #1d2a23;
    stroke-width: 2;
    stroke-linejoin: round;
  }
  .band {
    fill: none;
    stroke: var(--pale);
    stroke-width: 4;
  }
  .rims {
    fill: #fff5;
    stroke: #1d2a23;
    stroke-width: 2.5;
  }
  .petals {
    fill: #fff;
    stroke: #1d2a23;
    stroke-width: 1;
  }
  .heart {
    fill: #f6c945;
    stroke: #1d2a23;
    stroke-width: 1;
  }
  .freckles {
    fill: var(--deep);
  }
</style>
