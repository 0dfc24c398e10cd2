<script lang="ts">
  import { tick } from 'svelte';
  import { names } from '../../lib/format';
  import { type AnswerEstimate, type ConnectRequest, type ModelState, modelRequests, reasonOf, sentence } from '../../lib/model/requests';
  import { worlds } from '../../lib/worlds.svelte';
  import Confirm from '../Confirm.svelte';
  import Sheet from '../Sheet.svelte';
  import AnswerCost from './AnswerCost.svelte';
  import LimitsForm from './LimitsForm.svelte';
  import ModelChoice from './ModelChoice.svelte';
  import OwnLifeSwitch from './OwnLifeSwitch.svelte';

  let { onclose }: { onclose: () => void } = $props();

  let status = $state.raw<ModelState | null>(null);
  let failure = $state<string | null>(null);
  let isChoosing = $state(false);
  let isDisconnecting = $state(false);
  /** Answers the question whether another provider may take the place of the one whose key is kept. */
  let answerSwitch = $state<((isAgreed: boolean) => void) | null>(null);
  let limitsForm = $state<LimitsForm>();
  /** Counts the changes of the limits, after each of which the estimates are made again. */
  let limitChanges = $state(0);
  let parts = $state<HTMLElement>();
  const offersChoice = $derived(status !== null && !status.obstacle && (isChoosing || !status.current));
  /** A world's file may name a model although the server has none. */
  const hasModel = $derived(Boolean(status?.current) || worlds.all?.some(({ model }) => model !== null) === true);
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
    await focusTop();
    await worlds.changed();
  }

  /** Moves the focus away from a button that disappears. */
  async function focusTop(): Promise<void> {
    await tick();
    parts?.focus({ preventScroll: true });
    parts?.parentElement?.scrollTo(0, 0);
  }

  function choose(wantsAnother: boolean): void {
    isChoosing = wantsAnother;
    void focusTop();
  }

  function limitsSaved(): void {
    limitChanges += 1;
    void worlds.changed();
  }

  async function connect(request: ConnectRequest): Promise<void> {
    const isSameProvider = request.provider === status?.current?.provider && (request.address?.trim() || null) === (status.current.address ?? null);
    if (status?.keepsKey && !isSameProvider) {
      const isAgreed = await new Promise<boolean>((resolve) => (answerSwitch = resolve));
      answerSwitch = null;
      if (!isAgreed) return;
    }
    await show(await modelRequests.connect(request));
  }

  const disconnect = async (): Promise<void> => show(await modelRequests.disconnect());
  const areLimitsSaved = async (): Promise<boolean> => (await limitsForm?.finish()) ?? true;
</script>

<Sheet title="Connect a model" about="It writes the answers for everybody on this server." mayClose={areLimitsSaved} {onclose}>
  <div class="parts" tabindex="-1" bind:this={parts}>
    {#if status}
      {#if status.current && !offersChoice}
        <div class="now" role="status">
          <h3>{status.current.model} is connected</h3>
          {#if status.connected}
            <p>Characters use it to answer you from now on, even after a restart.</p>
          {:else if !status.obstacle}
            <p>It is used because {status.keyVariables[status.current.provider]} is set. A model that you connect here takes its place.</p>
          {/if}
          {#if status.current.address}<p class="soft">At {status.current.address}</p>{/if}
          {#if status.current.forwardedTo}<p>This is a hosted model: Ollama sends your talks to {status.current.forwardedTo}.</p>{/if}
          {#if estimate}<AnswerCost {estimate} />{/if}
          {#if scripted.length > 0}<p class="soft">The characters in {names(scripted)} keep their scripts, because they were made without a model.</p>{/if}
        </div>
      {/if}
      {#if status.warning}<p class="failure" role="alert">{sentence(status.warning)}</p>{/if}

      {#if status.obstacle}
        <p>{sentence(status.obstacle.detail)}</p>
      {:else if offersChoice}
        <ModelChoice {status} {connect} />
        {#if status.current}
          <div class="ways"><button type="button" class="button" onclick={() => choose(false)}>Keep the current model</button></div>
        {/if}
      {:else}
        <div class="ways">
          <button type="button" class="button primary" onclick={async () => (await areLimitsSaved()) && onclose()}>Done</button>
          <button type="button" class="button" onclick={async () => (await areLimitsSaved()) && choose(true)}>Choose another</button>
          {#if status.connected}<button type="button" class="button" onclick={() => (isDisconnecting = true)}>Disconnect</button>{/if}
        </div>
      {/if}

      {#if hasModel && !isChoosing}
        {#if lives.length > 0}
          <section aria-labelledby="own-life">
            <h3 id="own-life">Also use the model when characters talk to each other</h3>
            <p class="soft">Otherwise, what characters say and do without you is scripted and costs nothing. In a world that the server was started with, characters keep travelling even when nobody is watching.</p>
            {#each lives as { name, title, ownLife } (name)}<OwnLifeSwitch world={name} life={ownLife} label={title} />{/each}
          </section>
        {/if}
        <!-- Connecting a model may switch something on. -->
        {#key status}
          <LimitsForm bind:this={limitsForm} model={status.current?.model ?? null} ignoresTemperature={estimate?.ignoresTemperature === true} onsaved={limitsSaved} />
        {/key}
      {/if}
    {:else if !failure}
      <p class="soft" role="status">One moment …</p>
    {/if}
    {#if failure}<p class="failure" role="alert">{failure}</p>{/if}
  </div>
</Sheet>

{#if isDisconnecting}
  <Confirm
    title="Disconnect {status?.current?.model ?? 'the model'}?"
    text="Characters stop using it, for everybody on this server.{status?.keepsKey ? ' Its key is deleted, and no backup has a copy.' : ''}"
    verb="Disconnect"
    drop={disconnect}
    describeFailure={reasonOf}
    onclose={() => (isDisconnecting = false)}
  />
{:else if answerSwitch}
  <Confirm
    title="Replace {status?.current?.model ?? 'the model'}?"
    text="Once the other model is connected, the key for this one is deleted. No backup has a copy."
    verb="Replace"
    drop={async () => answerSwitch?.(true)}
    onclose={() => answerSwitch?.(false)}
  />
{/if}

<style>
  .parts {
    display: grid;
    grid-template-columns: minmax(0, 1fr);
    gap: var(--s5);
    outline: none;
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
  .now {
    display: grid;
    gap: var(--s1);
    padding: var(--s3) var(--s4);
    background: var(--panel-deep);
    border-radius: var(--round-m);
    font-size: var(--text-s);
    overflow-wrap: anywhere;
  }
  .now h3 {
    color: var(--good);
  }
</style>
