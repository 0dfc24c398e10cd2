<script lang="ts">
  import type { Character } from '../../lib/api/client';
  import type { Case } from '../../lib/case/case';
  import { plural } from '../../lib/format';
  import Face from '../Face.svelte';
  import NightRoom from './NightRoom.svelte';

  interface Props {
    cast: readonly Character[];
    found: Case | null;
    /** What choosing one of them does. */
    verb: 'Question' | 'Accuse';
    onchoose: (suspect: Character) => void;
  }
  let { cast, found, verb, onchoose }: Props = $props();

  function standing(name: string): string {
    if (found?.verdict) return found.verdict.culprit === name ? 'Guilty' : 'Innocent';
    const notes = found?.facts.filter(({ from }) => from === name) ?? [];
    if (verb === 'Accuse' || notes.length === 0) return verb;
    return notes.some(({ exposed }) => exposed) ? 'Has lied' : plural(notes.length, 'note');
  }
</script>

<section class="scene" aria-label="Suspects">
  <NightRoom />
  <ul class="suspects">
    {#each cast as suspect (suspect.slug)}
      {const { name } = $derived(suspect)}
      <li>
        <button type="button" class={{ marked: verb === 'Accuse' || found?.verdict?.culprit === name }} title={suspect.about} onclick={() => onchoose(suspect)}>
          <Face {name} size="min(13cqw, 34cqh)" />
          <span class="name">{name}</span>
          <span class="standing">{standing(name)}</span>
        </button>
      </li>
    {/each}
  </ul>
</section>

<style>
  .scene {
    position: relative;
    container-type: size;
    overflow: hidden;
    background: repeating-linear-gradient(90deg, transparent 0 1.5rem, light-dark(#ffffff40, #ffffff06) 1.5rem 3rem), var(--ground);
  }
  .suspects {
    position: absolute;
    inset: 0;
    display: flex;
    flex-wrap: wrap;
    place-content: safe center;
    gap: 1.5cqw;
    overflow-y: auto;
    padding-top: 6cqh;
  }
  button {
    display: grid;
    justify-items: center;
    align-content: space-between;
    gap: 0.5cqw;
    width: 17.5cqw;
    height: 100%;
    padding: 1.6cqw 0.4cqw 1cqw;
    border-radius: var(--round-s);
    background: var(--paper);
    color: var(--paper-ink);
    box-shadow: var(--shadow);
    line-height: 1.15;
    rotate: -1.5deg;
    transition: rotate var(--quick);
  }
  li:nth-child(even) button {
    rotate: 1.5deg;
  }
  li button:hover {
    rotate: 0deg;
  }
  .marked {
    box-shadow: 0 0 0 3px #b22a3a, var(--shadow);
  }
  .name {
    font-size: clamp(0.75rem, 2cqw, 1.25rem);
    font-weight: 600;
    overflow-wrap: anywhere;
  }
  .standing {
    color: #8a1a28;
    font-size: clamp(0.75rem, 1.6cqw, 1rem);
  }
</style>
