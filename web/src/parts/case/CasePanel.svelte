<script lang="ts">
  import type { Answer } from '../../lib/api/answer.svelte';
  import type { World } from '../../lib/api/client';
  import type { Case } from '../../lib/case/case';
  import { casts } from '../../lib/casts.svelte';
  import { to } from '../../lib/route';
  import { router } from '../../lib/router.svelte';
  import { talkWith } from '../../lib/talks/begin';
  import Face from '../Face.svelte';
  import Saves from '../talks/Saves.svelte';
  import Notes from './Notes.svelte';

  /** The notebook beside a talk, with buttons for questioning the other suspects. */
  let { world, found, onconfront }: { world: World; found: Answer<Case>; onconfront: ((note: string) => void) | undefined } = $props();

  const toScene = $derived(to.world(world.name));
</script>

<nav aria-label="Suspects">
  {#each casts.of(world.name) ?? [] as { slug, name } (slug)}
    <button type="button" title={name} aria-label="Question {name}" onclick={() => talkWith(world, slug)}>
      <Face {name} size="2.75rem" picture={(who) => casts.picture(world.name, who)} />
    </button>
  {/each}
  <a class="button small" href={toScene}>Back to the scene, or accuse</a>
</nav>
{#if !world.playersOnlyPlay}<Saves world={world.name} onreplaced={() => router.go(toScene)} />{/if}
{#if found.failure}<p role="alert">{found.failure}</p>{/if}
{#if found.value}<Notes {world} notes={found.value.facts} {onconfront} />{/if}

<style>
  nav {
    display: flex;
    flex-wrap: wrap;
    gap: var(--s2) var(--s1);
    padding-bottom: var(--s2);
  }
  button {
    border-radius: 50%;
  }
  button:hover {
    box-shadow: 0 0 0 2px var(--brass-bright);
  }
</style>
