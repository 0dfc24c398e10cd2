<script lang="ts">
  import { Answer } from '../lib/api/answer.svelte';
  import { ask, client, type World } from '../lib/api/client';
  import { moodWord } from '../lib/format';
  import { isWatched } from '../lib/front';
  import { heading } from '../lib/heading';
  import { offerPictures, picturesOf } from '../lib/pictures';
  import { casts } from '../lib/casts.svelte';
  import { to } from '../lib/route';
  import { router } from '../lib/router.svelte';
  import { setPageTitle } from '../lib/title.svelte';
  import Life from '../parts/character/Life.svelte';
  import TalkButton from '../parts/character/TalkButton.svelte';
  import Face from '../parts/Face.svelte';
  import Notice from '../parts/Notice.svelte';

  let { world }: { world: World } = $props();

  const MOODS = { cross: 'Cross', sour: 'A little sour', even: 'In an even mood', warm: 'In a good mood', bright: 'In high spirits' };

  const at = $derived(world.name);
  const slug = $derived(router.route.view === 'character' ? router.route.slug : null);
  const answer = new Answer(() =>
    slug === null ? null : ask(client.GET('/api/worlds/{world}/characters/{slug}/profile', { params: { path: { world: at, slug } } })),
  );
  const profile = $derived(answer.value);
  const character = $derived(profile?.character);
  // A character who is shared by link is not in the cast, so their picture comes from the profile.
  const own = $derived(picturesOf(at, character ? [character] : []));

  offerPictures((name) => (name === character?.name && character.origin !== 'registered' ? (own.get(name) ?? null) : casts.picture(at, name)));
  setPageTitle(() => [character?.name, world.title]);
</script>

{#if answer.isMissing}
  <Notice level={1} title="Nobody of this name lives here" text="Perhaps they have left, or the name was mistyped.">
    <a class="button primary" href={to.people(at)}>See who lives here</a>
  </Notice>
{:else if answer.failure}
  <Notice level={1} urgent title="They can’t be shown" text={answer.failure} action="Try again" onaction={answer.again} />
{:else if !profile || !character}
  <p class="soft waiting" role="status">One moment …</p>
{:else}
  <article class="page">
    <div class="portrait">
      <span class="ring"><Face name={character.name} size="var(--face)" /></span>
      <div class="who">
        <h1 class="page-title" {@attach heading(character.slug)}>{character.name}</h1>
        <p class="soft mood">{MOODS[moodWord(profile.mood)]}{profile.place ? `, at ${profile.place.name}` : ''}{character.present ? '' : ', and away just now'}</p>
      </div>
      <p class="speech about">{character.about?.trim() || (character.origin === 'registered' ? `One of the bots of ${world.title}: it comes, talks and goes.` : '')}</p>
      <div class="ways">
        <TalkButton {world} slug={character.slug} name={character.name} isMain />
        {#if isWatched(world)}
          <a href={to.conversationsOf(at, character.name)}>Their conversations</a>
          {#if world.mechanics.includes('feed')}<a href={to.feed(at, character.name)}>Their posts</a>{/if}
        {/if}
      </div>
    </div>
    <Life {world} {profile} />
  </article>
{/if}

<style>
  .page {
    max-width: 66rem;
  }
  .portrait {
    --face: clamp(5.5rem, 17vw, 11rem);
    display: grid;
    grid-template-columns: auto minmax(0, 1fr);
    align-items: center;
    gap: var(--s3) clamp(var(--s4), 3vw, var(--s6));
    padding-bottom: var(--s6);
  }
  .ring {
    grid-row: span 3;
    align-self: start;
    padding: var(--s2);
    background: var(--panel);
    border: 2px solid var(--brass-bright);
    border-radius: 50%;
  }
  .about {
    max-width: 44rem;
    font-size: 1.1875rem;
    line-height: 1.38;
  }
  .ways {
    display: flex;
    flex-wrap: wrap;
    align-items: center;
    gap: var(--s3) var(--s5);
  }
  @media (width <= 46rem) {
    .ring {
      grid-row: auto;
    }
    .about,
    .ways {
      grid-column: 1 / -1;
    }
    .ways :global(.button) {
      flex-basis: 100%;
    }
  }
</style>
