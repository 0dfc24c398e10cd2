<script lang="ts">
  import { Answer } from '../../lib/api/answer.svelte';
  import { Refusal } from '../../lib/api/client';
  import { casts } from '../../lib/casts.svelte';
  import { costOf, doneOf, type Drafting, drafts, kindOf, plainOf } from '../../lib/editor/drafting';
  import { editorPath, newWorldPath } from '../../lib/editor/paths';
  import { sentence } from '../../lib/editor/requests';
  import { plural } from '../../lib/format';
  import { to } from '../../lib/route';
  import { router } from '../../lib/router.svelte';
  import { worlds } from '../../lib/worlds.svelte';
  import Confirm from '../Confirm.svelte';
  import ConnectButton from '../model/ConnectButton.svelte';
  import Notice from '../Notice.svelte';
  import DraftPart from './DraftPart.svelte';

  // A draft: how far it is, what it has cost, and its parts.
  let { name }: { name: string } = $props();

  const POLL_MS = 1_000;

  const polled = new Answer(() => drafts.read(name), { keeps: true });
  /** The latest state that is known. It stays while the server is away. */
  let draft = $state.raw<Drafting | null>(null);
  let failure = $state<string | null>(null);
  let isDiscarding = $state(false);
  /** What the operator is asked about redoing: a part's name, `fallbacks` or `all`, and the same in words. */
  let redoing = $state.raw<{ name: string; about: string } | null>(null);
  let title = $state<HTMLElement>();
  /** The parts to redo, while the operator is asked whether their edits may be replaced. */
  let replacing = $state.raw<string[] | null>(null);

  $effect(() => {
    const latest = polled.value;
    if (latest !== null) queueMicrotask(() => show(latest));
  });
  $effect(() => {
    if (draft?.state !== 'running') return;
    const timer = setTimeout(polled.again, POLL_MS);
    return () => clearTimeout(timer);
  });

  // The button that had the focus is gone or disabled when the state changes.
  const phase = $derived(draft?.state);
  $effect(() => {
    if (phase && (document.activeElement === document.body || document.activeElement?.matches(':disabled'))) title?.focus({ preventScroll: true });
  });

  /** A new world opens in the editor when it is done. After a part has been redone, the parts stay in view. */
  async function show(next: Drafting): Promise<void> {
    const hasFinished = draft?.state === 'running' && next.state === 'done';
    const isNew = router.query.has('new');
    draft = next;
    if (next.state !== 'done' || !(hasFinished || isNew)) return;

    await worlds.changed();
    casts.forget();
    if (isNew && !next.hidesSolution && !next.notice) router.go(editorPath(name), { replace: true });
  }

  async function attempt(request: Promise<Drafting>): Promise<void> {
    failure = null;
    try {
      await show(await request);
    } catch (error) {
      failure = sentence(error);
    }
  }

  async function run(redo: string[]): Promise<void> {
    const request = drafts.run(name, redo, false);
    const error: unknown = await request.then(() => null).catch((refusal: unknown) => refusal);
    if (error instanceof Refusal && error.code === 'edited_since_draft') replacing = redo;
    else await attempt(request);
  }

  async function discard(): Promise<void> {
    await drafts.discard(name);
    router.go(to.home());
  }

  function stateOf(shown: Drafting): string {
    const progress = `${doneOf(shown)} of ${shown.parts.length} parts are done.`;
    if (shown.state === 'running') return `${progress} ${shown.waiting ? `${sentence(shown.waiting)} ` : ''}It goes on if you leave this page.`;
    if (shown.state === 'stopped') return `${progress} ${sentence(`the draft has stopped: ${shown.stoppedBecause ?? 'the server was stopped'}`)}`;
    return shown.mystery ? 'It is done, and the mystery is proved to be solvable.' : 'It is done.';
  }
</script>

{#if polled.isMissing}
  <Notice level={1} title="There is no such draft" text="Perhaps it has been discarded."><a class="button" href={newWorldPath()}>New world</a></Notice>
{:else if draft === null}
  <p class="soft waiting" role="status">{polled.failure ?? 'One moment …'}</p>
{:else}
  {const isRunning = $derived(draft.state === 'running')}
  {const plain = $derived(plainOf(draft))}
  {const current = $derived(isRunning ? draft.parts.find(({ done }) => !done) : undefined)}
  <h1 class="page-title" dir="auto" tabindex="-1" bind:this={title}>{draft.title ?? 'A new draft'}</h1>

  <div class="summary">
    <p>{kindOf(draft)}</p>
    <progress aria-label="Parts that are done" max={draft.parts.length} value={doneOf(draft)}></progress>
    <p role="status">{stateOf(draft)}</p>
    {#if draft.notice}<p>{sentence(draft.notice)}</p>{/if}
    <p class="soft">
      It has taken {costOf(draft.spent)}.
      {#if draft.expected}The rest needs about {costOf(draft.expected)}.{/if}
      {#if plain > 0}The model left fields open in {plural(plain, 'part')}, so plain fallbacks stand there.{/if}
    </p>
    {#if failure ?? polled.failure}<p class="editor-failure" role="alert">{failure ?? polled.failure}</p>{/if}
  </div>

  <div class="editor-row">
    {#if isRunning}
      <button type="button" class="button" onclick={() => attempt(drafts.stop(name))}>Stop</button>
    {:else if draft.state === 'stopped'}
      <button type="button" class="button primary" onclick={() => run([])}>Continue</button>
      <ConnectButton hasModel={draft.expected !== null} />
    {:else}
      {#if worlds.named(name)}<a class="button primary" href={to.world(name)}>{draft.mystery ? 'Play it' : 'Go there'}</a>{/if}
      {#if !draft.hidesSolution}<a class="button" href={editorPath(name)}>Edit</a>{/if}
      {#if plain > 0}<button type="button" class="button" onclick={() => (redoing = { name: 'fallbacks', about: 'the fallbacks' })}>Redo the fallbacks</button>{/if}
      <button type="button" class="button" onclick={() => (redoing = { name: 'all', about: 'what is not locked' })}>Redo what is not locked</button>
    {/if}
    <button type="button" class="button" onclick={() => (isDiscarding = true)}>Discard the draft</button>
  </div>

  <p class="editor-lead">Redoing a part also redoes those that build on it. A locked part stays, and so do those that it builds on.</p>
  <p class="editor-lead">If people have played, their talks go on. They will see the new names, and their notes will have the new words, secrets included.</p>
  <ol aria-label="Parts">
    {#each draft.parts as part (part.name)}
      <DraftPart {part} isCurrent={part === current} isHeld={isRunning} onredo={() => (redoing = part)} onlock={(isLocked) => attempt(drafts.lock(name, part.name, isLocked))} />
    {/each}
  </ol>
{/if}

{#if isDiscarding}
  <Confirm title="Discard the draft?" text="Its parts can’t be redone afterwards. If its world has been made, that stays." verb="Discard" drop={discard} onclose={() => (isDiscarding = false)} />
{:else if redoing}
  {const part = $derived(redoing)}
  <Confirm
    title="Redo {part.about}?"
    text="The words change, also in the notes of those who have played. Who knows what stays the same, and so does the culprit of a mystery: for another case, begin a new draft."
    verb="Redo"
    drop={() => run([part.name])}
    onclose={() => (redoing = null)}
  />
{:else if replacing}
  {const redo = $derived(replacing)}
  <Confirm
    title="Replace your changes?"
    text="The world’s file has been edited since it was drafted, and the draft will write it anew. Your text is kept under Earlier versions in the editor."
    verb="Replace"
    drop={() => attempt(drafts.run(name, redo, true))}
    onclose={() => (replacing = null)}
  />
{/if}

<style>
  h1,
  .summary {
    overflow-wrap: anywhere;
  }
  .summary {
    display: grid;
    gap: var(--s2);
  }
  .soft {
    font-size: var(--text-s);
  }
  progress {
    width: 100%;
    accent-color: var(--action);
  }
  ol {
    background: var(--panel);
    border: 1px solid var(--line);
    border-radius: var(--round-m);
  }
</style>
