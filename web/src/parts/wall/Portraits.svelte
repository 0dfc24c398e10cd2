<script lang="ts">
  import type { World } from '../../lib/api/client';
  import { casts } from '../../lib/casts.svelte';
  import { me } from '../../lib/me.svelte';
  import { to } from '../../lib/route';
  import { theme } from '../../lib/theme.svelte';
  import { introductionOf } from '../../lib/world/people';
  import TalkButton from '../character/TalkButton.svelte';
  import Face from '../Face.svelte';
  import StageAndColumn from '../world/StageAndColumn.svelte';
  import Wall from './Wall.svelte';

  /**
   * The view of a world whose conversations can't be watched. Its characters introduce themselves
   * instead.
   */
  let { world }: { world: World } = $props();

  const INTRODUCED_MAX = 12;
  const TURN_MS = 6_000;
  const cast = $derived(casts.of(world.name));
  let pointed = $state<string | null>(null);
  let turn = $state(0);

  const introduced = $derived(cast?.slice(0, INTRODUCED_MAX) ?? []);
  /** They take turns, unless the visitor points at one. */
  const speaker = $derived(pointed ?? (theme.calm ? null : (introduced[turn % introduced.length]?.name ?? null)));

  $effect(() => {
    const timer = setInterval(() => (turn += 1), TURN_MS);
    return () => clearInterval(timer);
  });

  const lead = $derived.by(() => {
    if (!world.talk) return 'They talk among themselves: visitors can’t read what is said in this world.';
    if (me.account !== null) return 'Choose one, and go on where you left off.';
    return world.guests ? 'Choose one and say hello. The first ten lines need no account.' : 'Choose one; you are asked to sign in first.';
  });
</script>

<StageAndColumn stageHeight="clamp(10rem, 22svh, 24rem)">
  {#snippet stage()}<Wall world={world.name} cast={cast ?? []} {speaker} />{/snippet}
  {#snippet column()}
    <section class="introductions" aria-labelledby="introductions">
      <h2 id="introductions">{world.talk ? 'Sit down with one' : 'Who lives here'}</h2>
      <p class="soft small">{lead}</p>
      <ul class="list">
        {#each introduced as character (character.slug)}
          {const { slug, name, catchphrases } = $derived(character)}
          <li class={{ speaks: name === speaker }} onpointerenter={() => (pointed = name)} onpointerleave={() => (pointed = null)}>
            <Face {name} size="2.5rem" />
            <h3><a href={to.character(world.name, slug)}>{name}</a></h3>
            <TalkButton {world} {slug} {name} />
            <p class="speech two-lines">{introductionOf(character) || (catchphrases[0] ?? '')}</p>
          </li>
        {/each}
      </ul>
      {#if cast}
        <p class="ways">
          {#if cast.length > INTRODUCED_MAX}<a class="button small" href={to.people(world.name)}>All {cast.length}</a>{/if}
          {#if world.talk === 'chat'}<a class="button small" href={to.cards()}>Your own characters</a>{/if}
        </p>
      {/if}
    </section>
  {/snippet}
</StageAndColumn>

<style>
  .introductions {
    position: relative;
    overflow-y: auto;
    padding: var(--s4);
    scrollbar-width: thin;
  }
  h2 {
    font-size: var(--text-l);
  }
  p.small {
    padding-bottom: var(--s2);
    font-size: var(--text-s);
  }
  li {
    display: grid;
    grid-template-columns: auto minmax(0, 1fr) auto;
    align-items: center;
    gap: var(--s1) var(--s3);
    margin-inline: calc(var(--s4) * -1);
    padding: var(--s3) var(--s4);
    border-bottom: 1px solid var(--line);
  }
  .speaks {
    background: var(--panel-deep);
    box-shadow: inset 3px 0 var(--brass-bright);
  }
  h3 {
    font-size: var(--text-m);
    font-weight: 600;
  }
  h3 a {
    text-decoration: none;
  }
  h3 a:hover {
    text-decoration: underline;
  }
  .speech {
    grid-column: 1 / -1;
    font-size: var(--text-m);
    line-height: 1.3;
  }
  .ways {
    display: flex;
    flex-wrap: wrap;
    gap: var(--s2);
    padding-top: var(--s4);
  }
</style>
