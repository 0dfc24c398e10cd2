<script lang="ts">
  import Plus from '@lucide/svelte/icons/plus';
  import type { Companion } from '../../lib/chat/house.svelte';
  import { names } from '../../lib/format';
  import { heading } from '../../lib/heading';
  import { me } from '../../lib/me.svelte';
  import { to } from '../../lib/route';
  import Face from '../Face.svelte';

  interface Props {
    companions: readonly Companion[];
    onmake: () => void;
    ondelete: (companion: Companion) => void;
  }
  let { companions, onmake, ondelete }: Props = $props();

  /** Whose address was copied. */
  let copied = $state<string | null>(null);

  async function copy({ id }: Companion): Promise<void> {
    const address = location.origin + to.chatWith(id);
    try {
      await navigator.clipboard.writeText(address);
      copied = id;
    } catch {
      // Only a page on this machine or over TLS may use the clipboard.
      prompt('Their address, to copy:', address);
    }
  }

  function firstWords({ greeting, catchphrases, likes }: Companion): string {
    if (greeting) return greeting;
    return catchphrases[0] ?? (likes.length > 0 ? `Likes to talk about ${names(likes)}` : '');
  }
</script>

<section class="gallery" aria-labelledby="gallery-title">
  <div class="head">
    <div>
      <h1 id="gallery-title" use:heading>Good to see you{me.address}</h1>
      <p class="soft">Who would you like to sit with?</p>
    </div>
    <button type="button" class="button" onclick={onmake}><Plus size={18} aria-hidden="true" /> Make a character</button>
  </div>
  {#if companions.length === 0}
    <p class="speech none">Nobody is here to sit with. Make a character, or start the server with a world in which people talk with characters: parlor up companions.</p>
  {/if}
  <ul class="cards">
    {#each companions as companion (companion.id)}
      <li class="card">
        <a href={to.chatWith(companion.id)} class="go">
          <Face name={companion.name} size="6.5rem" />
          <span class="name">{companion.name}</span>
          <span class="speech greeting">{firstWords(companion)}</span>
          <span class="sit">Sit down</span>
        </a>
        {#if companion.own}
          <p class="own soft">
            <span>yours, {companion.visibility}</span>
            {#if companion.visibility !== 'private'}
              <button type="button" onclick={() => copy(companion)} aria-label="{copied === companion.id ? 'Copied' : 'Copy'} the address of {companion.name}">{copied === companion.id ? 'Copied' : 'Copy address'}</button>
            {/if}
            <button type="button" class="drop" onclick={() => ondelete(companion)} aria-label="Delete {companion.name}">Delete</button>
          </p>
        {/if}
      </li>
    {/each}
  </ul>
</section>

<style>
  .gallery {
    position: relative;
    padding: var(--s5) clamp(var(--s3), 2vw, var(--s6)) var(--s7);
    overflow-y: auto;
    min-height: 0;
  }
  .head {
    display: flex;
    flex-wrap: wrap;
    align-items: end;
    justify-content: space-between;
    gap: var(--s4);
    margin-bottom: var(--s5);
  }
  h1 {
    font-size: var(--text-xxl);
    font-weight: 400;
    letter-spacing: -0.015em;
  }
  .none {
    max-width: 34rem;
  }
  .cards {
    display: grid;
    grid-template-columns: repeat(auto-fill, minmax(min(100%, 15rem), 1fr));
    gap: var(--s4);
  }
  .card {
    position: relative;
    display: grid;
    grid-template-rows: 1fr auto;
    background: var(--panel);
    border: 1px solid var(--line);
    border-radius: var(--round-m);
  }
  .card:hover {
    border-color: var(--brass-bright);
  }
  .go {
    display: grid;
    grid-template-rows: auto auto 1fr auto;
    justify-items: center;
    gap: var(--s2);
    padding: var(--s5) var(--s4) var(--s4);
    text-align: center;
    text-decoration: none;
    border-radius: var(--round-m);
  }
  .name {
    margin-top: var(--s2);
    font-size: var(--text-l);
    font-weight: 500;
    line-height: 1.2;
    overflow-wrap: anywhere;
  }
  .greeting {
    display: -webkit-box;
    -webkit-box-orient: vertical;
    -webkit-line-clamp: 3;
    line-clamp: 3;
    overflow: hidden;
    overflow-wrap: anywhere;
    font-style: italic;
    line-height: 1.35;
    text-wrap: pretty;
  }
  .sit {
    margin-top: var(--s2);
    font-weight: 500;
    color: var(--brass);
    text-decoration: underline transparent;
    text-underline-offset: 0.25em;
  }
  .go:hover .sit,
  .go:focus-visible .sit {
    text-decoration-color: currentColor;
  }
  .own {
    display: flex;
    gap: var(--s3);
    align-items: center;
    padding: var(--s1) var(--s4);
    border-top: 1px solid var(--line);
    font-size: var(--text-s);
  }
  .own span {
    margin-right: auto;
  }
  .own button {
    min-height: 2rem;
    text-decoration: underline;
    text-underline-offset: 0.2em;
  }
  .own .drop {
    color: var(--velvet);
  }
  @media (max-width: 34rem) {
    .go {
      grid-template: auto auto auto / auto minmax(0, 1fr);
      justify-items: start;
      text-align: left;
      column-gap: var(--s4);
      padding: var(--s4);
    }
    .go > :global(.face) {
      --size: 4.5rem !important;
      grid-row: 1 / span 3;
      align-self: center;
    }
    .name,
    .sit {
      margin-top: 0;
    }
  }
</style>
