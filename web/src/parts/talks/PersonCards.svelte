<script lang="ts">
  import { names, plural } from '../../lib/format';
  import { plainOf } from '../../lib/markdown/plain';
  import type { Person } from '../../lib/talks/people';
  import { press } from '../../lib/talks/target';
  import Face from '../Face.svelte';

  interface Props {
    people: readonly Person[];
    /** How many are shown at first. */
    first: number;
    /** Where a card leads, if the character has both. */
    leadsTo: 'talk' | 'page';
  }
  let { people, first, leadsTo }: Props = $props();

  const STEP = 48;
  let more = $state(0);

  const shown = $derived(people.slice(0, first + more));
</script>

<ul class="cards">
  {#each shown as { key, world, name, about, likes, picture, isOwn, page, talk } (key)}
    {@const way = leadsTo === 'talk' || page === null ? talk : null}
    <li>
      <a href={way?.path ?? page} onclick={() => way?.target && press(way.target)}>
        <Face {name} size="4rem" picture={() => picture} />
        <span class="text">
          <span class="name">{name}</span>
          <span class="soft about two-lines">{plainOf(about) || (likes.length > 0 ? `Likes ${names(likes)}` : '')}</span>
          <span class="way">{way ? (way.goesOn ? 'Go on talking' : 'Sit down') : world.title}{isOwn ? ' · yours' : ''}</span>
        </span>
      </a>
    </li>
  {/each}
</ul>
{#if people.length > shown.length}
  <button type="button" class="button small" onclick={() => (more += STEP)}>Show {plural(Math.min(STEP, people.length - shown.length), 'other')}</button>
{/if}

<style>
  .cards {
    display: grid;
    grid-template-columns: repeat(auto-fill, minmax(min(100%, 17rem), 1fr));
    gap: var(--s3);
  }
  a {
    display: grid;
    grid-template-columns: auto minmax(0, 1fr);
    gap: var(--s4);
    align-items: center;
    height: 100%;
    padding: var(--s3) var(--s4);
    background: var(--panel);
    border: 1px solid var(--line);
    border-radius: var(--round-m);
    text-decoration: none;
  }
  a:hover {
    border-color: var(--brass-bright);
  }
  .text {
    display: grid;
    gap: 2px;
  }
  .name {
    font-size: var(--text-m);
    font-weight: 600;
    line-height: 1.2;
  }
  .about {
    font-size: var(--text-s);
    line-height: 1.25;
  }
  .way {
    color: var(--brass);
    font-size: var(--text-s);
    font-weight: 500;
  }
  .button {
    margin-top: var(--s3);
  }
</style>
