<script lang="ts">
  import { type ConnectRequest, type FoundProvider, modelRequests, reasonOf, WAITING } from '../../lib/model/requests';

  /** Lists the model servers on the server's machine. The search starts when this is mounted. */
  let { connect }: { connect: (request: ConnectRequest) => Promise<void> } = $props();

  type Offer = FoundProvider & { chosen: string };

  let offers = $state<Offer[] | null>(null);
  let connecting = $state<string | null>(null);
  let failure = $state<string | null>(null);

  async function look(): Promise<void> {
    offers = null;
    failure = null;
    try {
      const { items } = await modelRequests.discover();
      offers = items.map((found) => ({ ...found, chosen: found.models[0] ?? '' }));
    } catch (error) {
      offers = [];
      failure = reasonOf(error);
    }
  }
  void look();

  /** A program that runs at several addresses is told apart by its port. */
  function titleOf({ title, address }: Offer): string {
    const isOneOfSeveral = offers?.some((other) => other.title === title && other.address !== address);
    return isOneOfSeveral ? `${title} (${new URL(address).port || address})` : title;
  }

  async function take({ provider, address, chosen }: Offer): Promise<void> {
    connecting = address;
    failure = null;
    try {
      await connect({ provider, address, model: chosen });
    } catch (error) {
      failure = reasonOf(error);
    } finally {
      connecting = null;
    }
  }
</script>

<section aria-labelledby="local-models">
  <h3 id="local-models">On the server’s machine</h3>
  {#if offers === null}
    <p class="soft" role="status">Looking for Ollama, LM Studio and llama.cpp …</p>
  {:else if offers.length === 0}
    <p class="soft">No Ollama, LM Studio or llama.cpp is running. <button type="button" class="again" onclick={look}>Look again</button></p>
  {/if}
  {#each offers ?? [] as offer (offer)}
    {@const title = titleOf(offer)}
    {#if offer.models.length === 0}
      <p class="soft">{title} is running, but has no model that can talk yet: download one there. <button type="button" class="again" onclick={look}>Look again</button></p>
    {:else}
      <div class="offer">
        <select class="field" aria-label="Models of {title}" bind:value={offer.chosen}>
          {#each offer.models as model}<option>{model}</option>{/each}
        </select>
        <button type="button" class="button primary" disabled={connecting !== null} onclick={() => take(offer)}>
          {connecting === offer.address ? 'Connecting …' : `Use ${title}`}
        </button>
      </div>
    {/if}
  {/each}
  {#if connecting}<p class="soft" role="status">{WAITING}</p>{/if}
  {#if failure}<p class="failure" role="alert">{failure}</p>{/if}
</section>

<style>
  section {
    display: grid;
    gap: var(--s2);
  }
  p {
    font-size: var(--text-s);
  }
  .offer {
    display: grid;
    grid-template-columns: minmax(0, 1fr) 9.5rem;
    gap: var(--s2);
  }
  .again {
    min-height: 1.5rem;
    color: var(--ink);
    text-decoration: underline var(--line-strong);
    text-underline-offset: 0.2em;
  }
</style>
