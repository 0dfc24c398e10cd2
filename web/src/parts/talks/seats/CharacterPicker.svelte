<script lang="ts">
  import { Answer } from '../../../lib/api/answer.svelte';
  import type { World } from '../../../lib/api/client';
  import { CharacterSearch } from '../../../lib/characters/search.svelte';
  import { plural } from '../../../lib/format';
  import { hasCompanions, hasChat } from '../../../lib/front';
  import { holds } from '../../../lib/holds';
  import type { Likeness } from '../../../lib/talks/rooms';
  import { fetchCandidates, isSame, type Candidate, candidateOf } from '../../../lib/talks/candidates';
  import { to } from '../../../lib/route';
  import MemberFace from '../MemberFace.svelte';

  interface Props {
    /** Without a world, the user chooses among their own characters. */
    world?: World;
    legend: string;
    /** Those who have a seat already. */
    seated?: readonly Likeness[];
    /** Only one can be chosen. */
    isSingle?: boolean;
    /** Keys of those who are chosen. */
    chosen: readonly string[];
  }
  let { world, legend, seated = [], isSingle = false, chosen = $bindable() }: Props = $props();

  /** How many are shown at first, and how many more with each click. */
  const SHOWN_MAX = 12;

  const id = $props.id();
  let typed = $state('');
  let shownCount = $state(SHOWN_MAX);
  let hasTyped = $state(false);
  /** Chosen characters stay visible, whatever the next search is. */
  let touched = $state.raw<readonly Candidate[]>([]);

  const isSearched = $derived(!world || (hasChat(world) && !hasCompanions(world)));
  const search = new CharacterSearch(() => (isSearched ? { q: typed, ...(world ? { world: world.name, guests: true } : { own: true }) } : null));
  const cast = new Answer(() => (world && !isSearched ? fetchCandidates(world) : null), { keeps: true });
  const source = $derived(isSearched ? search : cast);

  const all = $derived(isSearched ? search.found && search.items.map(candidateOf) : (cast.value?.filter(({ name }) => holds(name, typed)) ?? null));
  const found = $derived(all?.filter((one) => !seated.some((member) => isSame(member, one))) ?? []);
  const shown = $derived(new Map([...found.slice(0, shownCount), ...touched.filter(({ key }) => chosen.includes(key))].map((one) => [one.key, one])));
  const others = $derived(found.filter(({ key }) => !shown.has(key)).length + (search.found?.total ?? 0) - search.items.length);

  function showMore(): void {
    shownCount += SHOWN_MAX;
    if (shownCount > found.length) void search.more();
  }

  function toggle(who: Candidate): void {
    touched = [...touched, who];
    if (isSingle) chosen = [who.key];
    else chosen = chosen.includes(who.key) ? chosen.filter((other) => other !== who.key) : [...chosen, who.key];
  }
</script>

<fieldset>
  <legend class="label">{legend}</legend>
  {#if hasTyped || found.length > SHOWN_MAX}
    <label class="hidden-text" for={id}>Find a character by name</label>
    <input {id} class="field" type="search" autocomplete="off" placeholder={isSearched ? 'Find by name or tag' : 'Find by name'} oninput={() => (hasTyped = true)} bind:value={typed} onkeydown={(event) => event.key === 'Enter' && event.preventDefault()} />
  {/if}
  {#if source.failure}
    <p role="alert">{source.failure} <button type="button" class="button small" onclick={source.again}>Try again</button></p>
  {:else if all === null}
    <p class="soft" role="status">One moment …</p>
  {:else if world && cast.value?.length === 0 && hasCompanions(world)}
    <p class="soft">Nobody lives in your nest in {world.title} yet. <a href={to.world(world.name)}>Choose your first creature</a>.</p>
  {:else if found.length === 0 && !hasTyped}
    <p class="soft">{world ? 'There is nobody else to bring.' : 'You have no characters yet.'}</p>
  {:else}
    <div class="faces">
      {#each shown.values() as who (who.key)}
        {@const { key, name } = who}
        <label class="pick" title={name}>
          <input type={isSingle ? 'radio' : 'checkbox'} name={id} checked={chosen.includes(key)} onchange={() => toggle(who)} />
          <MemberFace world={world?.name ?? ''} {who} size="3rem" />
          <span class="name two-lines">{name}</span>
        </label>
      {/each}
    </div>
    <p class="soft more" role="status">{found.length === 0 ? 'Nobody has that name.' : others > 0 ? `And ${plural(others, 'other')}.` : ''}</p>
    {#if others > 0}<button type="button" class="button small" onclick={showMore}>Show more</button>{/if}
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
