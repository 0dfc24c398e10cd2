<script lang="ts">
  import { Answer } from '../../lib/api/answer.svelte';
  import { questions } from '../../lib/api/questions';
  import { to } from '../../lib/route';
  import type { LiveWorld } from '../../lib/world/world.svelte';
  import Emphasised from '../markdown/Emphasised.svelte';

  let { world, live }: { world: string; live: LiveWorld } = $props();

  const POSTERS = 3;
  /** The minimum interval between poster changes, so that they can be read. */
  const STAY_MS = 8_000;

  const name = $derived(world);
  const posts = new Answer(() => questions.posts({ world: name, limit: POSTERS }), { keeps: true });

  $effect(() => {
    let hasNew = false;
    const stop = live.onMessages((messages) => {
      hasNew ||= messages.some(({ conversationKind }) => conversationKind === 'feed');
    });
    const timer = setInterval(() => {
      if (hasNew) posts.again();
      hasNew = false;
    }, STAY_MS);
    return () => {
      stop();
      clearInterval(timer);
    };
  });
</script>

<div class="pavement">
  <ul class="posters" aria-label="The latest posts">
    {#each posts.value?.items ?? [] as { author, text }, place (place)}
      <li><a href={to.feed(world, author)}><b class="by">{author}</b> <span class="speech"><Emphasised text={text} /></span></a></li>
    {:else}
      {#if posts.value}<li class="blank"><span class="speech">What they post for all to read is put up here.</span></li>{/if}
    {/each}
  </ul>
  <a class="button small" href={to.feed(world)}>All posts</a>
</div>

<style>
  .pavement {
    grid-row: 3;
    display: grid;
    grid-template-columns: minmax(0, 1fr) auto;
    align-items: center;
    gap: var(--s3);
    padding: var(--s3) var(--gutter);
    background: light-dark(#d5d6cb, #1a2226);
    border-top: 3px solid light-dark(#8b9088, #3a464c);
  }
  .posters {
    display: grid;
    grid-template-columns: repeat(3, minmax(0, 1fr));
    gap: var(--s3);
    height: 4.9rem;
  }
  li {
    padding: var(--s2) var(--s3);
    background: var(--paper);
    color: var(--paper-ink);
    border-radius: var(--round-s);
    box-shadow: 0 1px 2px var(--shade);
    rotate: -0.6deg;
  }
  li:nth-child(2) {
    rotate: 0.7deg;
  }
  li > * {
    display: -webkit-box;
    -webkit-box-orient: vertical;
    -webkit-line-clamp: 3;
    line-clamp: 3;
    min-height: 1.5rem;
    overflow: hidden;
    line-height: 1.25;
    text-decoration: none;
  }
  .by {
    font-size: var(--text-xs);
    font-weight: 600;
  }
  @container (width < 40rem) {
    .posters {
      grid-template-columns: minmax(0, 1fr);
    }
    li + li {
      display: none;
    }
  }
  @container (height < 20rem) {
    .pavement {
      padding-block: var(--s2);
    }
    .posters {
      height: 3rem;
    }
    li {
      padding-block: var(--s1);
      font-size: var(--text-s);
    }
    li > * {
      -webkit-line-clamp: 2;
      line-clamp: 2;
    }
  }
</style>
