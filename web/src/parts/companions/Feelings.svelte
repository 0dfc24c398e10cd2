<script lang="ts">
  import Flower2 from '@lucide/svelte/icons/flower-2';
  import Star from '@lucide/svelte/icons/star';
  import Zap from '@lucide/svelte/icons/zap';
  import { describeError } from '../../lib/api/plain';
  import type { Creature, Companions } from '../../lib/companions/companions.svelte';
  import { LEVEL, week, weekInWords } from '../../lib/companions/week';
  import { clock } from '../../lib/clock.svelte';
  import { names, plural } from '../../lib/format';
  import Avatar from './Avatar.svelte';
  import Confirm from '../Confirm.svelte';
  import MoodMark from './MoodMark.svelte';

  let { owned }: { owned: Companions } = $props();

  let busy = $state<string | null>(null);
  /** The companion who will meditate, once the user has confirmed. */
  let meditating = $state.raw<Creature | null>(null);
  let failure = $state<string | null>(null);

  const STEP_X = 20;
  const STEP_Y = 11;
  // Companions who need attention come first.
  const companions = $derived(
    [...(owned.moods?.companions ?? [])].sort((a, b) => LEVEL[a.mood] - LEVEL[b.mood] || b.unhappyCount - a.unhappyCount),
  );
  const tally = $derived(
    (['happy', 'neutral', 'unhappy'] as const).map((mood) => ({ mood, count: owned.moods?.[mood] ?? 0 })).filter(({ count }) => count > 0),
  );
  const day = $derived(new Date(clock.now).toDateString());
  const today = $derived(new Date(day).getTime());
  const until = new Intl.DateTimeFormat('en-GB', { hour: '2-digit', minute: '2-digit' });

  const BOND_KINDS = [
    { areFriends: true, label: 'Friends with' },
    { areFriends: false, label: 'At odds with' },
  ];
  const nameById = $derived(new Map(companions.map(({ creatureId, name }) => [creatureId, name])));
  /** Names of those who are friends (or else rivals) of a companion, the closest first. */
  function bondedNames(creature: Creature, areFriends: boolean): string[] {
    const theirs = (owned.moods?.bonds ?? [])
      .filter((bond) => bond.friends === areFriends && bond.creatureIds.includes(creature.creatureId))
      .sort((a, b) => Math.abs(b.affinity) - Math.abs(a.affinity));
    const others = theirs.flatMap(({ creatureIds }) => creatureIds.filter((id) => id !== creature.creatureId));
    return others.map((id) => nameById.get(id) ?? '').filter((name) => name !== '');
  }

  const meditates = (creature: Creature): boolean =>
    creature.activity === 'meditating' && (!creature.busyUntil || Date.parse(creature.busyUntil) > clock.now);

  const places = $derived(owned.moods?.teamPlaces ?? 0);

  async function change(creature: Creature, action: (creature: Creature) => Promise<void>): Promise<void> {
    busy = creature.creatureId;
    failure = null;
    try {
      await action(creature);
    } catch (error) {
      failure = describeError(error);
    } finally {
      busy = null;
    }
  }
</script>

<section class="feelings" aria-labelledby="feelings-title">
  <h2 id="feelings-title">How everybody feels</h2>
  <p class="tally">
    {#each tally as { mood, count } (mood)}
      <span class="part {mood}" style:flex-grow={count}>{count} {mood}</span>
    {/each}
  </p>
  <p class="soft small hint">Each time a companion is hurt they get a strike. With several, they may run away.</p>
  {#if failure}<p class="failure" role="alert">{failure}</p>{/if}
  <ul class="all">
    {#each companions as creature (creature.creatureId)}
      {const days = $derived(week(creature.trend, today))}
      {const isMeditating = $derived(meditates(creature))}
      {const dots = $derived(days.map(({ mood }, i) => (mood === null ? null : { x: 8 + i * STEP_X, y: 30 - LEVEL[mood] * STEP_Y, mood })))}
      <li class={{ still: isMeditating }}>
        <Avatar world={owned.world} character={creature.character} creature={creature.creatureId} mood={creature.mood} still={isMeditating} size="3.25rem" />
        <div class="words">
          <h3 class="name">{creature.name}</h3>
          <p class="now">
            <MoodMark mood={creature.mood} />
            {#if creature.unhappyCount > 0}<span class="strikes"><Zap size={14} aria-hidden="true" />{plural(creature.unhappyCount, 'strike')}</span>{/if}
          </p>
          {#each BOND_KINDS as { areFriends, label } (label)}
            {const others = $derived(bondedNames(creature, areFriends))}
            {#if others.length > 0}<p class="soft bond">{label} {names(others)}</p>{/if}
          {/each}
        </div>
        <svg class="trend" viewBox="0 0 136 38" role="img" aria-label="{creature.name} this week: {weekInWords(days)}">
          <path class="rungs" d="M2 8H134M2 19H134M2 30H134" />
          <polyline points={dots.filter((dot) => dot !== null).map(({ x, y }) => `${x},${y}`).join(' ')} />
          {#each dots as dot, i (i)}
            {#if dot}<circle class={dot.mood} cx={dot.x} cy={dot.y} r="4.5" />{:else}<circle class="none" cx={8 + i * STEP_X} cy="19" r="1.5" />{/if}
          {/each}
        </svg>
        <div class="actions">
          {#if isMeditating}
            <p class="soft small">Meditates{creature.busyUntil ? ` until ${until.format(new Date(creature.busyUntil))}` : ''}</p>
          {:else}
            <button type="button" class="button small" disabled={busy !== null} onclick={() => (meditating = creature)} aria-label="Let {creature.name} meditate">
              <Flower2 size={16} aria-hidden="true" /> Meditate
            </button>
          {/if}
          {#if places > 0}
            {const member = $derived(creature.teamSlot !== null)}
            <button
              type="button"
              class={['button small', { member }]}
              disabled={busy !== null || (!member && owned.team.length >= places)}
              aria-pressed={member}
              aria-label="{creature.name} in the team"
              onclick={() => change(creature, (chosen) => owned.toggleTeam(chosen))}
            >
              <Star size={16} fill={member ? 'currentColor' : 'none'} aria-hidden="true" /> Team
            </button>
          {/if}
        </div>
      </li>
    {/each}
  </ul>
</section>

{#if meditating}
  {const creature = $derived(meditating)}
  <Confirm
    title="Let {creature.name} meditate?"
    text="It lifts their mood and wipes out a strike. For some hours they take no part in any conversation, and can’t be called back sooner."
    verb="Meditate"
    isHarmless
    drop={() => owned.meditate(creature)}
    onclose={() => (meditating = null)}
  />
{/if}

<style>
  .feelings {
    padding: var(--s4);
    border-top: 1px solid var(--line);
  }
  h2 {
    font-size: var(--text-l);
  }
  .tally {
    display: flex;
    gap: 2px;
    margin-block: var(--s3);
    border-radius: var(--round-full);
    overflow: hidden;
    font-size: var(--text-s);
    font-weight: 600;
  }
  .part {
    white-space: nowrap;
    padding-inline: var(--s2);
    text-align: center;
    background: light-dark(#d9dfd7, #3a4a41);
    color: var(--ink);
  }
  .part.happy {
    background: light-dark(#b9dfc4, #245c3c);
  }
  .part.unhappy {
    background: light-dark(#f3c6c4, #6b2630);
  }
  .all {
    display: grid;
    grid-template-columns: repeat(auto-fill, minmax(min(100%, 19rem), 1fr));
    gap: 0 var(--s5);
  }
  li {
    display: grid;
    grid-template: auto auto / auto minmax(0, 1fr) auto;
    gap: var(--s1) var(--s3);
    align-items: center;
    padding-block: var(--s3);
    list-style: none;
    border-top: 1px solid var(--line);
  }
  li > :global(.avatar) {
    grid-row: 1 / span 2;
  }
  .name {
    font-size: var(--text-m);
    font-weight: 600;
  }
  .now {
    display: flex;
    flex-wrap: wrap;
    gap: 0 var(--s3);
    font-size: var(--text-s);
  }
  .bond {
    font-size: var(--text-s);
  }
  .strikes {
    display: inline-flex;
    align-items: center;
    gap: 2px;
    color: var(--velvet);
    font-weight: 500;
  }
  .small {
    font-size: var(--text-s);
  }
  .trend {
    grid-area: 2 / 2;
    width: 8.5rem;
    max-width: 100%;
    height: 2.375rem;
  }
  .actions {
    grid-area: 1 / 3 / span 2;
    display: grid;
    gap: var(--s2);
  }
  .hint {
    margin-bottom: var(--s3);
  }
  .actions p {
    max-width: 6.5rem;
  }
  .member {
    border-color: var(--brass-bright);
    background: light-dark(#fdf1cf, #4a3a12);
  }
  .rungs {
    stroke: var(--line);
  }
  polyline {
    fill: none;
    stroke: var(--line-strong);
    stroke-width: 1.5;
  }
  circle {
    fill: light-dark(#7a877e, #a9b8ae);
  }
  .happy {
    fill: var(--good);
  }
  .unhappy {
    fill: var(--velvet);
  }
  .none {
    fill: var(--line-strong);
  }
</style>
