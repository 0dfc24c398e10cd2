<script lang="ts">
  import Dices from '@lucide/svelte/icons/dices';
  import type { Character } from '../../lib/api/client';
  import { holds } from '../../lib/holds';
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

  /** How many of a large cast are shown; the rest are found by name. */
  const FACES_MAX = 14;
  let typed = $state('');
  const found = $derived(cast.filter((one) => holds(one.name, typed)));
  // The chosen character stays visible.
  const shown = $derived([...new Set([...found.slice(0, FACES_MAX), ...cast.filter(({ slug }) => slug === chosen)])]);
</script>

<fieldset>
  <legend class="label">{legend}</legend>
  {#if cast.length > FACES_MAX}
    <input type="search" class="field" aria-label="{legend}: find by name" placeholder="Find one of {cast.length} by name" autocomplete="off" bind:value={typed} />
  {/if}
  <div class="faces">
    <label>
      <input type="radio" {name} value="" bind:group={chosen} />
      <span class="dice"><Dices size={22} strokeWidth={1.75} aria-hidden="true" /></span>
      <span>Anybody</span>
    </label>
    {#each shown as character (character.slug)}
      <label class={{ not: character.slug === not }}>
        <input type="radio" {name} value={character.slug} disabled={character.slug === not} bind:group={chosen} />
        <Face name={character.name} size="3rem" />
        <span class="who">{character.name}</span>
      </label>
    {/each}
  </div>
</fieldset>

<style>
  .field {
    margin-bottom: var(--s2);
  }
  .faces {
    display: grid;
    grid-template-columns: repeat(auto-fill, minmax(5rem, 1fr));
    gap: var(--s2);
  }
  label {
    position: relative;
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
