<script lang="ts">
  import Dices from '@lucide/svelte/icons/dices';
  import type { Character } from '../../lib/api/client';
  import Face from '../Face.svelte';

  interface Props {
    legend: string;
    name: string;
    cast: readonly Character[];
    /** Slug of whoever can't be chosen. */
    not: string;
    chosen: string;
  }
  let { legend, name, cast, not, chosen = $bindable() }: Props = $props();

  /** A larger cast is searched by name. */
  const FACES_MAX = 12;
  let typed = $state('');
  const small = $derived(cast.length <= FACES_MAX);

  function find(): void {
    const wanted = typed.trim().toLocaleLowerCase();
    const found = cast.find((c) => c.name.toLocaleLowerCase() === wanted || c.slug === wanted);
    chosen = found?.slug ?? typed.trim();
  }
</script>

{#if small}
  <fieldset>
    <legend class="label">{legend}</legend>
    <div class="faces">
      <label>
        <input type="radio" {name} value="" bind:group={chosen} />
        <span class="dice"><Dices size={22} strokeWidth={1.75} aria-hidden="true" /></span>
        <span>The dice</span>
      </label>
      {#each cast as character (character.slug)}
        <label class:not={character.slug === not}>
          <input type="radio" {name} value={character.slug} disabled={character.slug === not} bind:group={chosen} />
          <Face name={character.name} size="3rem" />
          <span class="who">{character.name}</span>
        </label>
      {/each}
    </div>
  </fieldset>
{:else}
  <div>
    <label class="label" for="who-{name}">{legend}</label>
    <input id="who-{name}" class="field" list="cast-{name}" autocomplete="off" placeholder="The dice choose" bind:value={typed} oninput={find} />
    <datalist id="cast-{name}">
      {#each cast.slice(0, 200) as character (character.slug)}<option value={character.name}></option>{/each}
    </datalist>
  </div>
{/if}

<style>
  .faces {
    display: grid;
    grid-template-columns: repeat(auto-fill, minmax(5rem, 1fr));
    gap: var(--s2);
  }
  label:not(.label) {
    display: grid;
    justify-items: center;
    align-content: start;
    gap: var(--s1);
    padding: var(--s2);
    border: 1px solid transparent;
    border-radius: var(--round-m);
    font-size: var(--text-s);
    text-align: center;
    cursor: pointer;
  }
  .who {
    max-width: 100%;
    overflow: hidden;
    text-overflow: ellipsis;
    white-space: nowrap;
  }
  label:hover {
    background: color-mix(in srgb, var(--ink) 6%, transparent);
  }
  label:has(:checked) {
    border-color: var(--brass);
    background: color-mix(in srgb, var(--brass) 14%, transparent);
  }
  label:has(:focus-visible) {
    outline: 2px solid var(--brass);
    outline-offset: 2px;
  }
  .not {
    opacity: 0.4;
    cursor: not-allowed;
  }
  input[type='radio'] {
    position: absolute;
    opacity: 0;
    pointer-events: none;
  }
  .dice {
    display: grid;
    place-items: center;
    width: 3rem;
    height: 3rem;
    border: 1px dashed var(--line-strong);
    border-radius: 50%;
  }
</style>
