<script lang="ts">
  import type { World } from '../../../lib/api/client';
  import { describeError } from '../../../lib/api/plain';
  import { plural } from '../../../lib/format';
  import { hasCompanions } from '../../../lib/front';
  import type { Likeness } from '../../../lib/talks/rooms';
  import { fetchCandidates, isSame, type Candidate } from '../../../lib/talks/candidates';
  import { to } from '../../../lib/route';
  import MemberFace from '../MemberFace.svelte';

  interface Props {
    world: World;
    legend: string;
    /** Those who have a seat already. */
    seated?: readonly Likeness[];
    /** Only one can be chosen. */
    isSingle?: boolean;
    /** Keys of those who are chosen. */
    chosen: readonly string[];
  }
  let { world, legend, seated = [], isSingle = false, chosen = $bindable() }: Props = $props();

  /** In a larger cast, the rest are found by name. */
  const SHOWN_MAX = 12;

  const id = $props.id();
  let all = $state.raw<readonly Candidate[] | null>(null);
  let failure = $state<string | null>(null);
  let typed = $state('');

  const free = $derived(all?.filter((one) => !seated.some((member) => isSame(member, one))) ?? []);
  const found = $derived(free.filter(({ name }) => name.toLocaleLowerCase().includes(typed.trim().toLocaleLowerCase())));
  const first = $derived(found.slice(0, SHOWN_MAX));
  // Chosen characters stay visible, whatever the next search is.
  const shown = $derived([...first, ...free.filter((one) => chosen.includes(one.key) && !first.includes(one))]);
  const others = $derived(found.filter((one) => !shown.includes(one)).length);

  $effect(() => void load());

  async function load(): Promise<void> {
    failure = null;
    try {
      all = await fetchCandidates(world);
    } catch (error) {
      failure = describeError(error);
    }
  }

  function toggle(key: string): void {
    if (isSingle) chosen = [key];
    else chosen = chosen.includes(key) ? chosen.filter((other) => other !== key) : [...chosen, key];
  }
</script>

<fieldset>
  <legend class="label">{legend}</legend>
  {#if failure}
    <p role="alert">{failure} <button type="button" class="button small" onclick={load}>Try again</button></p>
  {:else if all === null}
    <p class="soft" role="status">One moment …</p>
  {:else if all.length === 0 && hasCompanions(world)}
    <p class="soft">Nobody lives in your nest in {world.title} yet. <a href={to.world(world.name)}>Choose your first creature</a>.</p>
  {:else if free.length === 0}
    <p class="soft">There is nobody else to bring.</p>
  {:else}
    {#if free.length > SHOWN_MAX}
      <label class="hidden-text" for={id}>Find a character by name</label>
      <input {id} class="field" type="search" autocomplete="off" placeholder="Find by name" bind:value={typed} onkeydown={(event) => event.key === 'Enter' && event.preventDefault()} />
    {/if}
    <div class="faces">
      {#each shown as who (who.key)}
        {@const { key, name } = who}
        <label class="pick" title={name}>
          <input type={isSingle ? 'radio' : 'checkbox'} name={id} checked={chosen.includes(key)} onchange={() => toggle(key)} />
          <MemberFace world={world.name} {who} size="3rem" />
          <span class="name two-lines">{name}</span>
        </label>
      {/each}
    </div>
    <p class="soft more" role="status">{found.length === 0 ? 'Nobody has that name.' : others > 0 ? `And ${plural(others, 'other')}: find them by name.` : ''}</p>
  {/if}
</fieldset>

<style>
  .faces {
    display: grid;
    grid-template-columns: repeat(auto-fill, minmax(5.5rem, 1fr));
    gap: var(--s2);
    margin-top: var(--s2);
  }
  .pick {
    position: relative;
    display: grid;
    justify-items: center;
    align-content: start;
    gap: var(--s1);
    padding: var(--s2);
    border: 1px solid var(--line);
    border-radius: var(--round-m);
    font-size: var(--text-s);
    line-height: 1.2;
    text-align: center;
    cursor: pointer;
  }
  .pick:hover {
    background: color-mix(in srgb, var(--ink) 6%, transparent);
  }
  .pick:has(:checked) {
    border-color: var(--brass);
    background: color-mix(in srgb, var(--brass) 14%, transparent);
  }
  .pick input {
    position: absolute;
    top: var(--s1);
    left: var(--s1);
    accent-color: var(--action);
  }
  .more {
    margin-top: var(--s1);
    font-size: var(--text-s);
  }
</style>
