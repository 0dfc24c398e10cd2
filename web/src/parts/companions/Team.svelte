<script lang="ts">
  import type { Companions } from '../../lib/companions/companions.svelte';
  import Avatar from './Avatar.svelte';

  let { owned }: { owned: Companions } = $props();

  const places = $derived(owned.moods?.teamPlaces ?? 0);
  const free = $derived(Math.max(0, places - owned.team.length));
</script>

<!-- Shows the team. The buttons that change it are in the list of companions below. -->
{#if places > 0}
  <section class="team" aria-labelledby="team-title">
    <h2 id="team-title">Your team</h2>
    <p class="soft small">Team members listen to each other and fall out less. Choose up to {places} below.</p>
    <ul class="places">
      {#each owned.team as creature (creature.creatureId)}
        <li>
          <Avatar world={owned.world} character={creature.character} creature={creature.creatureId} mood={creature.mood} size="4rem" />
          <span class="name">{creature.name}</span>
        </li>
      {/each}
      {#each { length: free }, place (place)}
        <li class="free"><span class="hole" aria-hidden="true"></span><span class="soft name">free</span></li>
      {/each}
    </ul>
  </section>
{/if}

<style>
  .team {
    padding: var(--s4);
    border-top: 1px solid var(--line);
  }
  h2 {
    font-size: var(--text-l);
  }
  .small {
    font-size: var(--text-s);
  }
  .places {
    display: flex;
    flex-wrap: wrap;
    gap: var(--s3) var(--s5);
    margin-top: var(--s3);
  }
  li {
    display: grid;
    justify-items: center;
    gap: var(--s1);
    min-width: 4.5rem;
    list-style: none;
  }
  .name {
    font-size: var(--text-s);
    font-weight: 500;
  }
  .hole {
    width: 4rem;
    height: 4rem;
    border: 2px dashed var(--line-strong);
    border-radius: 50%;
  }
</style>
