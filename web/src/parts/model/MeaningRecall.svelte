<script lang="ts">
  import { modelRequests, type RecallState } from '../../lib/model/requests';
  import SavedSwitch from '../SavedSwitch.svelte';

  /** Offers recall by meaning if the provider has a model for it, and says what that sends and costs. */
  let { canChange }: { canChange: boolean } = $props();

  let recall = $state.raw<RecallState | null>(null);
  modelRequests.recall().then(
    (found) => (recall = found),
    // The rest of the dialog shows that the server can't be reached.
    () => undefined,
  );

  const save = async (isOn: boolean): Promise<unknown> => (recall = await modelRequests.switchRecall(isOn));

  function meaningOf({ name, host, local }: NonNullable<RecallState['model']>): string {
    const cost = local ? 'takes a moment of that machine’s time for each' : 'costs each line’s tokens once or twice, at a small fraction of the price of answers';
    const memory = local ? ' If both models don’t stay in memory, every answer waits for them to load.' : '';
    return `This sends every line, including all earlier talks, to ${name} at ${host}, and ${cost}.${memory}`;
  }
</script>

{#if recall}
  <section aria-labelledby="meaning-recall">
    <h3 id="meaning-recall">Remembering</h3>
    {#if recall.model === null}
      <p class="soft">
        Characters recall earlier lines by the words that they share with yours.
        {recall.setBy ? `That is set by ${recall.setBy}.` : 'To recall them by their meaning too, the provider needs an embedding model, and it lists none. With Ollama, you can pull all-minilm.'}
      </p>
    {:else if recall.setBy === null && canChange}
      <p class="soft">Characters recall much more if they can find a line that you ask about in other words.</p>
      <div><SavedSwitch label="Recall by meaning" isOn={recall.on} meaning={meaningOf(recall.model)} {save} /></div>
    {:else if recall.on}
      <p class="soft">Characters recall by meaning. {meaningOf(recall.model)} {recall.setBy ? `That is set by ${recall.setBy}.` : ''}</p>
    {:else}
      <p class="soft">Characters recall by words alone. To change that, set embeddings in parlor.toml.</p>
    {/if}
  </section>
{/if}

<style>
  section {
    display: grid;
    grid-template-columns: minmax(0, 1fr);
    gap: var(--s1);
    font-size: var(--text-s);
    overflow-wrap: anywhere;
  }
</style>
