<script lang="ts">
  import { describeError } from '../../lib/api/plain';
  import { fetchCandidates, type Candidate } from '../../lib/companions/companions.svelte';
  import { lengthLimit } from '../../lib/length-limit';
  import Avatar from './Avatar.svelte';

  interface Props {
    world: string;
    legend: string;
    isRequired: boolean;
    /** The slug of the chosen kind, and the name to give the companion. */
    chosen: string | null;
    name: string;
  }
  let { world, legend, isRequired, chosen = $bindable(), name = $bindable() }: Props = $props();

  const NAME_CHARS_MAX = 40;
  const id = $props.id();
  let kinds = $state.raw<readonly Candidate[]>([]);
  let failure = $state<string | null>(null);

  const kind = $derived(kinds.find(({ character }) => character === chosen));

  $effect(() => void load(world));

  async function load(of: string): Promise<void> {
    try {
      kinds = await fetchCandidates(of);
      failure = null;
    } catch (error) {
      failure = describeError(error);
    }
  }
</script>

<fieldset>
  <legend class="label">{legend}</legend>
  {#if failure}<p role="alert">{failure} <button type="button" class="button small" onclick={() => load(world)}>Try again</button></p>{/if}
  <div class="kinds">
    {#each kinds as one (one.character)}
      <label>
        <input type="radio" name={id} value={one.character} required={isRequired} bind:group={chosen} />
        <Avatar {world} character={one.character} creature={one.character} mood={one === kind ? 'happy' : 'neutral'} size="3rem" />
        <span class="name">{one.name}</span>
      </label>
    {/each}
  </div>
  <p class="speech" aria-live="polite">{kind?.about ?? ''}</p>
  {#if kind}
    <label class="label" for="{id}-name">Another name for {kind.name}, if you like</label>
    <input id="{id}-name" class="field" {@attach lengthLimit(name, NAME_CHARS_MAX)} autocomplete="off" placeholder={kind.name} bind:value={name} />
  {/if}
</fieldset>

<style>
  .kinds {
    display: grid;
    grid-template-columns: repeat(auto-fill, minmax(3.6rem, 1fr));
    gap: 2px;
  }
  .kinds label {
    position: relative;
    display: grid;
    justify-items: center;
    align-content: start;
    padding-block: var(--s1);
    border: 1px solid transparent;
    border-radius: var(--round-m);
    font-size: var(--text-xs);
    text-align: center;
  }
  .kinds label:hover {
    border-color: var(--line-strong);
  }
  .kinds label:has(:checked) {
    border-color: var(--brass);
    background: color-mix(in srgb, var(--brass) 14%, transparent);
  }
  .kinds label:has(:focus-visible) {
    outline: 2px solid var(--brass);
  }
  .kinds input {
    position: absolute;
    z-index: 1;
    inset: 0;
    width: 100%;
    height: 100%;
    margin: 0;
    opacity: 0;
    cursor: pointer;
  }
  .speech:not(:empty) {
    margin-block: var(--s2) var(--s3);
    line-height: 1.35;
  }
</style>
