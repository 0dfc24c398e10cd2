<script lang="ts">
  import type { TalkLine, TalkPerson } from '../../lib/companions/companions.svelte';
  import Avatar from './Avatar.svelte';

  interface Props {
    people: readonly TalkPerson[];
    lines: readonly TalkLine[];
    /** Who types. */
    typing?: string | null;
    /** Lines come while one looks. */
    live?: boolean;
    /** All was said: faces show what it did to them. */
    over?: boolean;
  }
  let { people, lines, typing = null, live = false, over = false }: Props = $props();

  const of = $derived(new Map(people.map((person, place) => [person.name, { ...person, place }])));
</script>

<ol class="script">
  {#each lines as line (line.id)}
    {@const person = of.get(line.from)}
    <li class="line" class:right={(person?.place ?? 0) % 2 === 1} class:live>
      {#if person}<Avatar character={person.character} creature={person.creatureId} mood={over ? person.moodAfter : person.moodBefore} size="2.5rem" />{/if}
      <p class="what">
        <span class="from">{line.from}</span>
        <span class="speech words">{line.text}</span>
      </p>
    </li>
  {/each}
  {#if typing !== null}
    {@const person = of.get(typing)}
    <li class="line typing" class:right={(person?.place ?? 0) % 2 === 1} aria-hidden="true">
      {#if person}<Avatar character={person.character} creature={person.creatureId} mood={person.moodBefore} size="2.5rem" />{/if}
      <p class="what"><span class="from">{typing}</span><span class="dots"><i></i><i></i><i></i></span></p>
    </li>
  {/if}
</ol>

<style>
  .script {
    display: grid;
    gap: var(--s3);
  }
  .line {
    display: grid;
    grid-template-columns: auto minmax(0, 1fr);
    align-items: end;
    gap: var(--s2);
    max-width: min(36rem, 94%);
    list-style: none;
  }
  .line.right {
    justify-self: end;
    grid-template-columns: minmax(0, 1fr) auto;
  }
  .right > :global(.avatar) {
    order: 2;
  }
  .live:not(.typing) {
    animation: appear 360ms var(--ease);
  }
  @keyframes appear {
    from {
      opacity: 0;
      transform: translateY(8px);
    }
  }
  .what {
    display: grid;
    gap: 2px;
    justify-self: start;
    padding: var(--s2) var(--s4) var(--s3);
    border-radius: 16px 16px 16px 4px;
    background: var(--paper);
    color: var(--paper-ink);
    box-shadow: 0 1px 2px var(--shade);
  }
  .right .what {
    justify-self: end;
    border-radius: 16px 16px 4px 16px;
    background: light-dark(#eef3e6, #e4ead3);
  }
  .from {
    font-size: var(--text-xs);
    font-weight: 600;
    color: #6b4700;
  }
  .words {
    font-size: 1.0625rem;
    line-height: 1.4;
    text-wrap: pretty;
  }
  .dots {
    display: flex;
    gap: 5px;
    padding-block: 0.5rem 0.25rem;
  }
  .dots i {
    width: 0.5rem;
    height: 0.5rem;
    border-radius: 50%;
    background: #6d6552;
    animation: nod 0.8s var(--ease) infinite alternate;
  }
  .dots i:nth-child(2) {
    animation-delay: 140ms;
  }
  .dots i:nth-child(3) {
    animation-delay: 280ms;
  }
  @keyframes nod {
    from {
      transform: translateY(2px);
      opacity: 0.35;
    }
    to {
      transform: translateY(-2px);
    }
  }
</style>
