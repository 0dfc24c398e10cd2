<script lang="ts">
  import type { LoreEntry } from '../../../lib/characters/card';
  import Fold from '../../Fold.svelte';
  import ListField from './ListField.svelte';

  let { options = $bindable() }: { options: NonNullable<LoreEntry['options']> } = $props();

  // The index of each is the number that SillyTavern gives it.
  const LOGICS = ['One of them must occur too', 'Not all of them may occur', 'None of them may occur', 'All of them must occur too'];
  const POSITIONS = [
    'Before the description',
    'After the description',
    'Above the author’s note',
    'Below the author’s note',
    'Among the latest lines',
    'Before the examples',
    'After the examples',
    'At its outlet',
  ];
  const AT_DEPTH = 4;
  /** The others only come with imported entries: Parlor treats them like one of these, or they need an outlet's name. */
  const OFFERED_POSITIONS = [0, 1, AT_DEPTH];
  const COUNT_MAX = 1_000_000;

  /** A closed entry is not validated with its form, so a number is always stored in its range. */
  const within = (value: number | null, max: number): number => Math.min(max, Math.max(0, value ?? 0));
</script>

{#snippet lines(key: 'depth' | 'sticky' | 'cooldown' | 'delay', label: string)}
  <label>
    <span class="label">{label}</span>
    <input class="field" type="number" min="0" placeholder="0" bind:value={() => options[key] || null, (now) => (options[key] = Math.round(within(now, COUNT_MAX)))} />
  </label>
{/snippet}

<ListField label="Secondary keys" bind:items={options.secondary_keys} />
{#if options.secondary_keys.length > 0}
  <select class="field" aria-label="How the secondary keys count" bind:value={options.logic}>
    {#each LOGICS as words, value (value)}<option {value}>{words}</option>{/each}
  </select>
{/if}
<div class="pairs">
  <label>
    <span class="label">Position</span>
    <select class="field" bind:value={options.position}>
      {#each new Set([...OFFERED_POSITIONS, options.position]) as value (value)}<option {value}>{POSITIONS[value] ?? POSITIONS[0]}</option>{/each}
    </select>
  </label>
  {#if options.position === AT_DEPTH}{@render lines('depth', 'Depth, in lines from the end')}{/if}
  <label>
    <span class="label">Order (higher comes later)</span>
    <input class="field" type="number" step="any" value={options.order} onchange={(event) => (options.order = event.currentTarget.valueAsNumber || 0)} />
  </label>
  <label>
    <span class="label">Probability in percent</span>
    <input class="field" type="number" min="0" max="100" step="any" value={options.probability} onchange={(event) => (options.probability = within(Number(event.currentTarget.value || 100), 100))} />
  </label>
</div>
<Fold title="Matching and timing">
  <label><input type="checkbox" bind:checked={options.whole_words} /> Keys match only whole words</label>
  <label><input type="checkbox" bind:checked={options.case_sensitive} /> Upper and lower case must match</label>
  <label><input type="checkbox" bind:checked={options.exclude_recursion} /> Other entries never bring it up</label>
  <label><input type="checkbox" bind:checked={options.prevent_recursion} /> It never brings up other entries</label>
  <div class="pairs">
    <label>
      <span class="label">Lines searched (scan depth)</span>
      <input class="field" type="number" min="0" placeholder="As for the others" bind:value={() => options.scan_depth, (now) => (options.scan_depth = typeof now === 'number' ? Math.round(within(now, COUNT_MAX)) : null)} />
    </label>
    {@render lines('sticky', 'Lines that it stays (sticky)')}
    {@render lines('cooldown', 'Lines that it rests (cooldown)')}
    {@render lines('delay', 'Lines before it starts (delay)')}
    <label><span class="label">Group (only one is used)</span><input class="field" dir="auto" autocomplete="off" bind:value={options.group} /></label>
  </div>
</Fold>

<style>
  .pairs {
    display: grid;
    grid-template-columns: repeat(auto-fill, minmax(min(100%, 12rem), 1fr));
    align-items: end;
    gap: var(--s3);
  }
  input {
    accent-color: var(--brass);
  }
</style>
