<script lang="ts">
  import { describe } from '../../lib/api/client';
  import type { Candidate, Companions } from '../../lib/companions/companions.svelte';
  import Avatar from './Avatar.svelte';

  let { owned }: { owned: Companions } = $props();

  const list = new Intl.ListFormat('en-GB');
  let candidates = $state.raw<readonly Candidate[]>([]);
  let busy = $state<string | null>(null);
  let failure = $state<string | null>(null);

  const again = $derived(owned.runaways.length > 0 || (owned.moods?.companions.length ?? 0) > 0);

  $effect(() => {
    void owned.candidates().then(
      (all) => {
        candidates = all;
      },
      (error: unknown) => {
        failure = describe(error);
      },
    );
  });

  async function choose(one: Candidate): Promise<void> {
    busy = one.character;
    failure = null;
    try {
      await owned.choose(one);
    } catch (error) {
      failure = describe(error);
    } finally {
      busy = null;
    }
  }
</script>

<section class="choose" aria-labelledby="choose-title">
  <h2 id="choose-title">{again ? 'Who moves in now?' : 'Who moves in first?'}</h2>
  <p class="soft lead">
    Others come along. Some of them have lived through a lot: let them meditate, or they may run away. You get some coins to call them back.
  </p>
  {#if failure}<p class="failure" role="alert">{failure}</p>{/if}
  <ul class="all">
    {#each candidates as one (one.character)}
      <li>
        <Avatar character={one.character} creature={one.character} mood="happy" size="5rem" />
        <div class="words">
          <h3 class="name">{one.name}</h3>
          <p class="about">{one.about}</p>
          {#if one.likes.length > 0}<p class="soft small">Likes {list.format(one.likes)}</p>{/if}
        </div>
        <button type="button" class="button" disabled={busy !== null} onclick={() => choose(one)} aria-label="Choose {one.name}">
          {busy === one.character ? 'Moving in …' : 'Choose'}
        </button>
      </li>
    {/each}
  </ul>
</section>

<style>
  .choose {
    padding: 0 clamp(var(--s3), 2vw, var(--s5)) var(--s6);
  }
  h2 {
    font-size: var(--text-xl);
    font-weight: 400;
  }
  .lead {
    max-width: 44rem;
    margin-top: var(--s1);
    text-wrap: pretty;
  }
  .failure {
    margin-top: var(--s3);
    color: var(--velvet);
  }
  .all {
    display: grid;
    grid-template-columns: repeat(auto-fill, minmax(min(100%, 21rem), 1fr));
    gap: var(--s3);
    margin-top: var(--s4);
  }
  li {
    display: grid;
    grid-template: 1fr auto / auto minmax(0, 1fr);
    gap: var(--s3);
    padding: var(--s4);
    list-style: none;
    border: 1px solid var(--line);
    border-radius: var(--round-m);
    background: var(--panel);
  }
  .name {
    font-size: var(--text-l);
    font-weight: 600;
  }
  .about {
    text-wrap: pretty;
  }
  .small {
    margin-top: var(--s1);
    font-size: var(--text-s);
  }
  .button {
    grid-column: 1 / -1;
  }
</style>
