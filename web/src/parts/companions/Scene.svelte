<script lang="ts">
  import type { Mood } from '../../lib/companions/companions.svelte';
  import { plural } from '../../lib/format';
  import TypingDots from '../talks/TypingDots.svelte';
  import Avatar from './Avatar.svelte';
  import MoodMark from './MoodMark.svelte';

  interface Props {
    world: string;
    /** `isMoved`: their mood has just changed. */
    people: readonly { creatureId: string; character: string; name: string; mood: Mood; isMoved?: boolean }[];
    /** Whose line is being read, and who is typing. */
    speaker?: string | null;
    typing?: string | null;
    /** The time that shows in the window. */
    at: number;
    /** The number of coins that they found. */
    coins?: number;
  }
  let { world, people, speaker = null, typing = null, at, coins = 0 }: Props = $props();

  const NIGHT_FROM_HOUR = 17;
  const NIGHT_TO_HOUR = 5;
  const hour = $derived(new Date(at).getHours());
  const night = $derived(hour >= NIGHT_FROM_HOUR || hour < NIGHT_TO_HOUR);
</script>

<!-- Their room: a round window, a lamp, a rug, and whoever talks. -->
<div class={['scene', { night }]}>
  <svg class="room" viewBox="110 0 680 340" preserveAspectRatio="xMidYMax meet" aria-hidden="true" focusable="false">
    <rect class="wall" x="-2000" y="-2000" width="4900" height="2230" />
    <rect class="floor" x="-2000" y="226" width="4900" height="120" />
    <rect class="skirting" x="-2000" y="218" width="4900" height="8" />
    <path class="cord" d="M450 -2000V-92" /><path class="glow" d="M416 -52L330 30H570L484 -52Z" /><circle class="sun" cx="450" cy="-52" r="10" /><path class="pot" d="M410 -52c0-52 80-52 80 0Z" />
    <circle class="frame" cx="450" cy="100" r="70" />
    <circle class="sky" cx="450" cy="100" r="61" />
    {#if night}
      <path class="moon" d="M470 66a30 30 0 1 0 14 44a25 25 0 0 1-14-44Z" />
      <g class="stars"><circle cx="415" cy="70" r="2" /><circle cx="426" cy="104" r="1.6" /><circle cx="492" cy="72" r="1.8" /><circle cx="405" cy="96" r="1.4" /></g>
    {:else}
      <circle class="sun" cx="474" cy="74" r="18" />
      <path class="cloud" d="M404 112c0-12 16-14 20-6c6-10 24-6 22 8c8 2 6 12-2 12h-34c-10 0-12-10-6-14Z" />
    {/if}
    <path class="hill" d="M393 121q28-22 60-4t54-8a61 61 0 0 1-114 12Z" />
    <path class="bars" d="M450 39V161M389 100H511" />
    <path class="shelf" d="M120 120H300M640 120H790" />
    <g class="things">
      <path class="book1" d="M140 118V82h14v36ZM172 118V88h12v30Z" /><path class="book2" d="M156 118V76h14v42Z" />
      <path class="pot" d="M236 118l-5-22h28l-5 22Z" /><path class="leaf" d="M245 96c-18-8-18-24-14-32c12 6 16 18 14 32ZM246 96c14-6 22-18 18-30c-12 4-20 16-18 30Z" />
      <path class="jar" d="M662 118V90q0-6 6-6h20q6 0 6 6v28Z" /><path class="book2" d="M716 118l8-38 13 3-8 35Z" /><path class="book1" d="M742 118V86h12v32Z" />
    </g>
    <path class="bunting" d="M-1350 14Q-1125 60 -900 14Q-675 60 -450 14Q-225 60 0 14Q225 60 450 14Q675 60 900 14Q1125 60 1350 14Q1575 60 1800 14" />
    <ellipse class="rug" cx="450" cy="290" rx="320" ry="38" /><ellipse class="rug-in" cx="450" cy="290" rx="292" ry="28" />
  </svg>
  <ul class="people n{people.length}">
    {#each people as { creatureId, character, name, mood, isMoved } (creatureId)}
      {const talks = $derived(speaker === name)}
      <li class={{ talks, moved: isMoved }}>
        <div class="over" aria-hidden="true">{#if typing === name}<TypingDots />{/if}</div>
        <Avatar {world} {character} creature={creatureId} {mood} {talks} size="var(--side)" />
        <span class="plate"><span class="name">{name}</span><MoodMark {mood} /></span>
      </li>
    {/each}
  </ul>
  {#if coins > 0}<p class="found">They found {plural(coins, 'coin')}</p>{/if}
</div>

<style>
  .scene {
    position: relative;
    display: grid;
    align-items: end;
    overflow: hidden;
    container-type: size;
  }
  .room {
    position: absolute;
    inset: 0;
    width: 100%;
    height: 100%;
    overflow: visible;
  }
  .wall {
    fill: light-dark(#e6d9c3, #23362d);
  }
  .floor {
    fill: light-dark(#c59f6f, #3a2a1d);
  }
  .skirting {
    fill: light-dark(#f5ecda, #1a2a22);
  }
  .cord {
    stroke: light-dark(#8c6238, #5b4630);
    stroke-width: 3;
  }
  .glow {
    fill: light-dark(#fff3, #e9b75a14);
  }
  .frame {
    fill: light-dark(#b98524, #8a6a2c);
  }
  .sky {
    fill: light-dark(#bfe3f2, #6fa8c4);
  }
  .night .sky {
    fill: #1c2f57;
  }
  .sun {
    fill: #f6c945;
  }
  .moon,
  .stars {
    fill: #f5e7b5;
  }
  .cloud {
    fill: #fff;
  }
  .hill {
    fill: light-dark(#7fae6d, #4d7d5a);
  }
  .night .hill {
    fill: #24483c;
  }
  .bars {
    stroke: light-dark(#b98524, #8a6a2c);
    stroke-width: 5;
  }
  .shelf {
    stroke: light-dark(#8c6238, #5b4630);
    stroke-width: 6;
    stroke-linecap: round;
  }
  .book1 {
    fill: light-dark(#9c1f2e, #8d4046);
  }
  .book2 {
    fill: light-dark(#1b5a8c, #3d6a8f);
  }
  .pot {
    fill: light-dark(#c2693f, #8f5335);
  }
  .leaf {
    fill: light-dark(#4d8b57, #4d8b57);
  }
  .jar {
    fill: light-dark(#9cc4b5, #4f7a6c);
  }
  .bunting {
    fill: none;
    stroke: light-dark(#9c1f2e, #d97b74);
    stroke-width: 3;
    stroke-dasharray: 14 10;
  }
  .rug {
    fill: light-dark(#9c1f2e, #6b2630);
  }
  .rug-in {
    fill: none;
    stroke: light-dark(#f0cf8d, #d9a441);
    stroke-width: 2;
    stroke-dasharray: 8 8;
  }
  .people {
    position: relative;
    display: flex;
    justify-content: center;
    align-items: end;
    gap: clamp(0.25rem, 2cqi, 2.5rem);
    padding: 0 var(--s2) min(2.5cqi, 5cqb);
    --side: min(22cqi, 42cqb);
  }
  .people.n4 {
    --side: min(19cqi, 40cqb);
  }
  .people.n5 {
    --side: min(16.5cqi, 38cqb);
    gap: clamp(0.125rem, 1cqi, 1.5rem);
  }
  .people.n5 li:nth-child(even),
  .people.n4 li:nth-child(even) {
    margin-bottom: clamp(0rem, 3cqi, 1.75rem);
  }
  li {
    display: grid;
    justify-items: center;
    min-width: 0;
    list-style: none;
  }
  li > :global(.avatar) {
    transition: transform var(--calm) var(--ease);
  }
  li.talks > :global(.avatar) {
    animation: hop 420ms var(--ease) 2;
  }
  li.moved > :global(.avatar) {
    animation: hop 520ms var(--ease);
  }
  @keyframes hop {
    40% {
      transform: translateY(-12%) scale(1.03, 0.98);
    }
  }
  .over {
    display: grid;
    align-items: end;
    justify-items: center;
    height: 2rem;
    margin-bottom: var(--s1);
  }
  .plate {
    display: grid;
    justify-items: center;
    max-width: 100%;
    margin-top: var(--s1);
    padding: 2px var(--s2);
    border-radius: var(--round-s);
    background: var(--panel);
    border: 1px solid var(--line);
    font-size: clamp(0.75rem, 2cqi, 1rem);
    line-height: 1.3;
  }
  li.talks .plate {
    border-color: var(--brass-bright);
    box-shadow: 0 0 0 2px var(--brass-bright);
  }
  .name {
    max-width: 100%;
    overflow: hidden;
    text-overflow: ellipsis;
    white-space: nowrap;
    font-weight: 600;
  }
  @container (max-width: 34rem) {
    .n4 .plate,
    .n5 .plate {
      padding-inline: var(--s1);
    }
    .n4 .plate :global(.mood),
    .n5 .plate :global(.mood) {
      font-size: 0;
      gap: 0;
    }
  }
  .found {
    position: absolute;
    top: var(--s4);
    right: var(--s4);
    padding: var(--s1) var(--s3);
    border-radius: var(--round-full);
    background: #f6c945;
    color: #2b1d00;
    font-weight: 600;
    box-shadow: var(--shadow);
  }
</style>
