<script lang="ts">
  import { Answer } from '../../lib/api/answer.svelte';
  import type { World } from '../../lib/api/client';
  import type { CharacterProfile } from '../../lib/api/questions';
  import { clock } from '../../lib/clock.svelte';
  import { ago, moodWord, plural } from '../../lib/format';
  import { isWatched } from '../../lib/front';
  import { to } from '../../lib/route';
  import { fetchQuarrels, partiesOf } from '../../lib/world/quarrels';
  import Face from '../Face.svelte';
  import Later from '../Later.svelte';
  import Emphasised from '../markdown/Emphasised.svelte';
  import QuarrelList from '../world/QuarrelList.svelte';
  import Scale from './Scale.svelte';

  /** What a character has said, whom and what they like, and where they have been. */
  let { world, profile }: { world: World; profile: CharacterProfile } = $props();

  const TRAITS = { openness: 'Curious', conscientiousness: 'Careful', extraversion: 'Outgoing', agreeableness: 'Kind', neuroticism: 'Easily upset' };
  const FEELINGS = { cross: 'can’t stand them', sour: 'a little cool', even: 'gets along', warm: 'likes them', bright: 'very fond of them' };
  const LIKED_MAX = 8;
  const journeySheet = () => import('../map/JourneySheet.svelte');

  const { character, places, bestLines } = $derived(profile);
  /** Somebody without a slug has left, or is there under another name. */
  const likes = $derived(profile.likes.filter(({ slug }) => slug !== null));
  const traits = $derived(Object.entries(TRAITS).flatMap(([trait, word]) => (character.traits[trait] === undefined ? [] : [{ word, value: character.traits[trait] }])));
  const ofWorld = new Answer(() => (world.mechanics.includes('grudges') && isWatched(world) ? fetchQuarrels(world.name) : null));
  const quarrels = $derived(ofWorld.value?.filter((quarrel) => quarrel.apology === null && partiesOf(quarrel).includes(character.name)) ?? []);
  let isJourneyOpen = $state(false);
</script>

<div class="life">
  <div class="side">
    {#if bestLines.length > 0 || (character.catchphrases.length === 0 && isWatched(world) && places.length === 0)}
      <section aria-labelledby="best">
        <h2 id="best">Their best lines</h2>
        <ul class="quotes">
          {#each bestLines as { id, conversationId, content, at } (id)}
            <li><p class="speech"><Emphasised text={content} /></p><a class="soft small" href={to.message(conversationId, id)}>{ago(at, clock.now)}, in this conversation</a></li>
          {/each}
        </ul>
        {#if bestLines.length === 0}<p class="soft">They have said nothing yet. <a href={to.world(world.name)}>Look in</a>, and they may.</p>{/if}
      </section>
    {:else if character.catchphrases.length > 0}
      <section aria-labelledby="best">
        <h2 id="best">What they always say</h2>
        <ul class="quotes">
          {#each new Set(character.catchphrases) as saying (saying)}<li><p class="speech">{saying}</p></li>{/each}
        </ul>
      </section>
    {/if}
    {#if places.length > 0}
      <section aria-labelledby="places">
        <h2 id="places">Where they have been</h2>
        <ul class="rows">
          {#each places as { slug, name, visits, lastAt, scene } (slug)}
            <li>
              <p><b>{name}</b> <span class="soft small">{plural(visits, 'visit')} · {ago(lastAt, clock.now)}</span></p>
              {#if scene}<p class="speech">{scene}</p>{/if}
            </li>
          {/each}
        </ul>
        <button type="button" class="button small" onclick={() => (isJourneyOpen = true)}>The whole journey</button>
      </section>
    {/if}
  </div>
  <div class="side">
    {#if quarrels.length > 0}
      <section aria-labelledby="quarrels">
        <h2 id="quarrels">Their quarrels</h2>
        <QuarrelList {quarrels} />
      </section>
    {/if}
    {#if likes.length > 0}
      <section aria-labelledby="liked">
        <h2 id="liked">Whom they like</h2>
        <ul class="rows">
          {#each likes.slice(0, LIKED_MAX) as { slug, name, warmth, lines } (name)}
            <li>
              <a class="other" href={to.character(world.name, slug ?? name)}>
                <Face {name} size="2.5rem" />
                <span><b class="name">{name}</b><span class="soft small">{FEELINGS[moodWord(warmth)]}{lines > 0 ? `, ${plural(lines, 'line')}` : ''}</span></span>
              </a>
            </li>
          {/each}
        </ul>
      </section>
    {/if}
    {#if character.likes.length > 0}
      <section aria-labelledby="likings">
        <h2 id="likings">What they like</h2>
        <ul class="likings">
          {#each new Set(character.likes) as liking (liking)}<li class="what">{liking}</li>{/each}
        </ul>
      </section>
    {/if}
    {#if traits.length > 0}
      <section aria-labelledby="traits">
        <h2 id="traits">What they are like</h2>
        <dl>
          {#each traits as { word, value } (word)}
            <dt>{word}</dt>
            <dd><Scale {value} from={0} to={1} label="{Math.round(value * 10)} of 10" /></dd>
          {/each}
        </dl>
      </section>
    {/if}
  </div>
</div>

{#if isJourneyOpen}
  <Later as="sheet" load={journeySheet} props={{ world: world.name, name: character.name, onclose: () => (isJourneyOpen = false) }} />
{/if}

<style>
  .life {
    display: flex;
    flex-wrap: wrap;
    gap: var(--s5) var(--s7);
    padding-top: var(--s5);
    border-top: 1px solid var(--line-strong);
  }
  .side {
    flex: 1 1 16rem;
    display: grid;
    grid-template-columns: minmax(0, 1fr);
    align-content: start;
    gap: var(--s5);
  }
  .side:first-child {
    flex: 3 1 22rem;
  }
  .side:not(:has(section)) {
    display: none;
  }
  h2 {
    margin-bottom: var(--s3);
    font-size: var(--text-l);
  }
  .quotes,
  .rows {
    display: grid;
    grid-template-columns: minmax(0, 1fr);
    gap: var(--s3);
  }
  .rows + .button {
    margin-top: var(--s3);
  }
  .quotes li {
    padding-left: var(--s4);
    border-left: 3px solid var(--brass-bright);
  }
  .speech {
    font-size: 1.125rem;
    line-height: 1.36;
  }
  .small {
    font-size: var(--text-s);
  }
  b {
    font-weight: 600;
  }
  .other {
    display: flex;
    align-items: center;
    gap: var(--s3);
    line-height: 1.25;
    text-decoration: none;
  }
  .other b {
    display: block;
  }
  .other:hover b {
    text-decoration: underline;
  }
  .likings {
    display: flex;
    flex-wrap: wrap;
    gap: var(--s2);
  }
  .likings li {
    padding: 2px var(--s3);
    background: var(--panel);
    border-radius: var(--round-full);
    font-size: var(--text-s);
  }
  dl {
    display: grid;
    grid-template-columns: auto minmax(4rem, 1fr);
    align-items: center;
    gap: var(--s2) var(--s4);
    font-size: var(--text-s);
  }
</style>
