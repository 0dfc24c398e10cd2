<script lang="ts">
  import { tick } from 'svelte';
  import { names } from '../../lib/format';
  import { type AnswerEstimate, type ConnectRequest, type ModelState, modelRequests, reasonOf, sentence } from '../../lib/model/requests';
  import { worlds } from '../../lib/worlds.svelte';
  import Sheet from '../Sheet.svelte';
  import AnswerCost from './AnswerCost.svelte';
  import LimitsForm from './LimitsForm.svelte';
  import LocalModels from './LocalModels.svelte';
  import OwnLifeSwitch from './OwnLifeSwitch.svelte';
  import ProviderForm from './ProviderForm.svelte';

  let { onclose }: { onclose: () => void } = $props();

  let status = $state.raw<ModelState | null>(null);
  let failure = $state<string | null>(null);
  let isChoosing = $state(false);
  /** Counts the changes of the limits, after each of which the estimates are made again. */
  let limitChanges = $state(0);
  let summary = $state<HTMLElement>();
  const scripted = $derived(status?.scriptedWorlds.map((name) => worlds.named(name)?.title ?? name) ?? []);
  const lives = $derived(worlds.all?.flatMap(({ name, title, ownLife }) => (ownLife?.canSwitch ? [{ name, title, ownLife }] : [])) ?? []);

  modelRequests.state().then(
    (found) => (status = found),
    (error) => (failure = reasonOf(error)),
  );

  let estimate = $state.raw<AnswerEstimate | null>(null);
  $effect(() => {
    void limitChanges;
    estimate = null;
    if (!status?.current) return;
    let isWanted = true;
    modelRequests.estimate().then(
      (found) => isWanted && (estimate = found),
      // The model's answers say what is wrong with it.
      () => undefined,
    );
    return () => (isWanted = false);
  });

  async function show(changed: ModelState): Promise<void> {
    status = changed;
    failure = null;
    isChoosing = false;
    // The button that was pressed is gone.
    await tick();
    summary?.focus();
    await worlds.changed();
  }

  function limitsSaved(): void {
    limitChanges += 1;
    void worlds.changed();
  }

  const connect = async (request: ConnectRequest): Promise<void> => show(await modelRequests.connect(request));
  const disconnect = (): Promise<unknown> => modelRequests.disconnect().then(show, (error) => (failure = reasonOf(error)));
</script>

<Sheet title="Connect a model" about="The model writes the characters’ answers for everybody on this server." {onclose}>
  <div class="parts">
    {#if status}
      <div class="now" class:speaks={status.current}>
        <h3 tabindex="-1" bind:this={summary}>
          {status.current ? `${status.current.model} is connected` : 'The lines are scripted'}
        </h3>
        {#if status.connected}
          <p>Characters use it to answer you from now on, even after a restart.</p>
        {:else if status.current && !status.obstacle}
          <p>It is used because {status.keyVariables[status.current.provider]} is set. A model that you connect here takes its place.</p>
        {/if}
        {#if status.current?.address}<p class="soft">At {status.current.address}</p>{/if}
        {#if status.current}
          {#if estimate}<AnswerCost {estimate} />{/if}
        {/if}
        {#if scripted.length > 0}
          <p class="soft">
            Characters in {names(scripted)} stay scripted. To change that, edit the world or a copy of it: its text needs a section
            under <code>[dialects]</code> with <code>kind = "llm"</code>.
          </p>
        {/if}
      </div>
      {#if status.warning}<p class="failure" role="alert">{sentence(status.warning)}</p>{/if}
      {#if lives.length > 0 && !isChoosing}
        <section aria-labelledby="own-life">
          <h3 id="own-life">Also use the model when characters talk to each other</h3>
          <p class="soft">Otherwise, what characters say and do without you is scripted and costs nothing. In a world that the server was started with, characters keep travelling even when nobody is watching.</p>
          {#each lives as { name, title, ownLife } (name)}<OwnLifeSwitch world={name} life={ownLife} label={title} />{/each}
        </section>
      {/if}
      {#if status.obstacle}
        <p>{sentence(status.obstacle.detail)}</p>
        {#if status.obstacle.code === 'roles_apart'}
          <pre>PARLOR_LLM=openai:gpt-6-luna{'\n'}OPENAI_API_KEY=…</pre>
        {/if}
      {:else if status.connected && !isChoosing}
        <div class="ways">
          <button type="button" class="button primary" onclick={onclose}>Done</button>
          <button type="button" class="button" onclick={() => { isChoosing = true; summary?.focus(); }}>Choose another</button>
          <button type="button" class="button" onclick={disconnect}>Disconnect</button>
        </div>
      {:else}
        <LocalModels {connect} />
        <ProviderForm {status} {connect} {limitChanges} />
      {/if}
      <!-- Connecting a model may switch something on. -->
      {#key status}
        <LimitsForm model={status.current?.model ?? null} ignoresTemperature={estimate?.ignoresTemperature === true} onsaved={limitsSaved} />
      {/key}
    {:else if !failure}
      <p class="soft" role="status">One moment …</p>
    {/if}
    {#if failure}<p class="failure" role="alert">{failure}</p>{/if}
  </div>
</Sheet>

<style>
  .parts {
    display: grid;
    grid-template-columns: minmax(0, 1fr);
    gap: var(--s5);
  }
  .parts :global(h3) {
    font-size: var(--text-m);
  }
  .parts :global(.failure) {
    overflow-wrap: anywhere;
  }
  .parts :global(.ways) {
    display: flex;
    flex-wrap: wrap;
    gap: var(--s2);
  }
  section {
    display: grid;
    gap: var(--s2);
    font-size: var(--text-s);
  }
  .now,
  pre {
    padding: var(--s3) var(--s4);
    background: var(--panel-deep);
    border-radius: var(--round-m);
    font-size: var(--text-s);
    overflow-wrap: anywhere;
  }
  .now {
    display: grid;
    gap: var(--s1);
  }
  .speaks h3 {
    color: var(--good);
  }
  pre,
  code {
    margin: 0;
    font-family: var(--mono);
    font-size: var(--text-xs);
    white-space: pre-wrap;
  }
</style>
