<script lang="ts">
  import { Answer } from '../../lib/api/answer.svelte';
  import type { World } from '../../lib/api/client';
  import { readCase } from '../../lib/case/case';
  import { casts } from '../../lib/casts.svelte';
  import { to } from '../../lib/route';
  import { talkWith } from '../../lib/talks/begin';
  import type { AnyTalk } from '../../lib/talks/company';
  import Face from '../Face.svelte';
  import Notes from './Notes.svelte';

  /** The notebook beside a talk, with buttons for questioning the other suspects. */
  let { world, talk, onconfront }: { world: World; talk: AnyTalk; onconfront: ((note: string) => void) | undefined } = $props();

  const found = new Answer(
    () => {
      void talk.lines;
      return readCase(world);
    },
    { keeps: true },
  );
</script>

<nav aria-label="Suspects">
  {#each casts.of(world.name) ?? [] as { slug, name } (slug)}
    <button type="button" title={name} aria-label="Question {name}" onclick={() => talkWith(world, slug)}>
      <Face {name} size="2.75rem" picture={(who) => casts.picture(world.name, who)} />
    </button>
  {/each}
  <a class="button small" href={to.world(world.name)}>Back to the scene, or accuse</a>
</nav>
{#if found.failure}<p role="alert">{found.failure}</p>{/if}
{#if found.value}<Notes {world} notes={found.value.facts} {onconfront} />{/if}

<style>
  nav {
    display: flex;
    flex-wrap: wrap;
    gap: var(--s2) var(--s1);
    padding-bottom: var(--s4);
  }
  button {
    border-radius: 50%;
  }
  button:hover {
    box-shadow: 0 0 0 2px var(--brass-bright);
  }
</style>
