<script lang="ts">
  import { Answer } from '../../lib/api/answer.svelte';
  import { ask, client } from '../../lib/api/client';
  import { me } from '../../lib/me.svelte';
  import type { AnyTalk } from '../../lib/talks/company';

  /** Shows the player's values in a world that has any. */
  let { talk, world }: { talk: AnyTalk; world: string } = $props();

  const playthrough = new Answer(
    () => {
      // While the talk is connected, the server sends every change.
      void talk.state;
      return me.account && ask(client.GET('/me/playthroughs/{world}', { params: { path: { world } } }));
    },
    { keeps: true },
  );
  const values = $derived(Object.entries(talk.values ?? playthrough.value?.values ?? {}));

  function inWords(value: number | boolean): string {
    if (typeof value === 'number') return value.toLocaleString();
    return value ? 'yes' : 'no';
  }
</script>

<ul aria-label="Your values" aria-live="polite">
  {#each values as [name, value] (name)}
    <li aria-atomic="true"><span class="soft">{name.replaceAll('_', ' ')}</span> <b>{inWords(value)}</b></li>
  {/each}
</ul>

<style>
  ul {
    display: flex;
    flex-wrap: wrap;
    gap: 0 var(--s4);
    margin: 0;
    padding: 0;
    font-size: var(--text-s);
    list-style: none;
  }
</style>
