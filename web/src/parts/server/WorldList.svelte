<script lang="ts">
  import Plus from '@lucide/svelte/icons/plus';
  import { Answer } from '../../lib/api/answer.svelte';
  import { describe } from '../../lib/api/client';
  import { bundled, type BundledWorld } from '../../lib/bundled.svelte';
  import { editorPath, newWorldPath } from '../../lib/editor/paths';
  import { type FileSummary, worldFiles } from '../../lib/editor/requests';
  import { unsavedOf } from '../../lib/editor/unsaved';
  import { to } from '../../lib/route';
  import { worlds } from '../../lib/worlds.svelte';
  import DraftList from '../drafting/DraftList.svelte';
  import NoNewWorlds from '../editor/NoNewWorlds.svelte';
  import Backdrop from '../home/Backdrop.svelte';

  // The operator's list of all worlds: their own first, then the bundled ones that the server was started with, then the others.

  interface Listed extends Pick<BundledWorld, 'name' | 'title' | 'about' | 'stage'> {
    file: FileSummary | undefined;
    openable: BundledWorld | undefined;
  }

  /** The world that is being opened or closed. */
  let busy = $state<string | null>(null);
  let failure = $state<string | null>(null);

  const files = new Answer(() => worlds.all && worldFiles.list(), { keeps: true });

  const listed = $derived.by((): Listed[] => {
    const own = files.value?.items ?? [];
    const fixed = worlds.all?.filter(({ name }) => !bundled.all.some((one) => one.name === name)) ?? [];
    const names = new Set([...own, ...fixed, ...bundled.all].map(({ name }) => name));
    return [...names].map((name) => {
      const file = own.find((one) => one.name === name);
      const openable = bundled.all.find((one) => one.name === name);
      // A closed world whose file is broken is known by that file alone.
      const { title = file?.title ?? name, about = '', stage = 'table' } = worlds.named(name) ?? openable ?? {};
      return { name, title, about, stage, file, openable };
    });
  });

  bundled.watch();

  async function turn({ name, open }: BundledWorld): Promise<void> {
    if (busy !== null) return;
    busy = name;
    failure = null;
    try {
      await (open ? bundled.close(name) : bundled.open(name));
    } catch (error) {
      failure = describe(error);
    }
    busy = null;
  }
</script>

{#snippet card({ name, title, about, stage, file, openable }: Listed)}
  {@const isOpen = openable?.open ?? worlds.named(name) !== null}
  <li data-stage={stage}>
    <div class="view"><Backdrop {stage} /></div>
    <div class="titles">
      <h3>{#if isOpen}<a href={to.world(name)}>{title}</a>{:else}{title}{/if}</h3>
      <p class="soft">{about}</p>
      {#if file?.problem}<p class="problem">Its file can’t be used{isOpen ? ', so an earlier version still runs' : ''}. Press Edit to see why.</p>{/if}
      {#if file && unsavedOf(name)}<p class="unsaved">It has unsaved changes in this tab.</p>{/if}
    </div>
    <div class="actions">
      <p class="soft">{!isOpen ? 'Closed' : openable || file?.own ? 'Open now' : 'Open: the server was started with it'}</p>
      {#if file}
        <a class="button small" href={editorPath(name)} aria-label="Edit {title}">Edit</a>
      {:else if files.value?.canCreate}
        <a class="button small" href={newWorldPath(name)} aria-label="Make a copy of {title}">Make a copy</a>
      {/if}
      {#if openable}
        {@const verb = isOpen ? 'Close' : 'Open'}
        <button type="button" class="button small" aria-label="{verb} {title}" aria-busy={busy === name} onclick={() => turn(openable)}>{verb}</button>
      {/if}
    </div>
  </li>
{/snippet}

<section aria-labelledby="worlds-title">
  <div class="head">
    <h2 id="worlds-title">Worlds</h2>
    {#if files.value?.canCreate}<a class="button primary" href={newWorldPath()}><Plus size={18} aria-hidden="true" />New world</a>{/if}
  </div>
  {#if bundled.isKnown && (files.value || files.failure)}
    <p class="soft">{bundled.all.length > 0 ? 'Closing a world deletes nothing.' : 'On this server, worlds are named when it is started.'}</p>
    {#if files.value?.canCreate === false}<NoNewWorlds />{/if}
    {#if files.value?.canCreate}<DraftList />{/if}
    {#if failure ?? files.failure}<p class="failure" role="alert">{failure ?? files.failure}</p>{/if}
    <ul>
      {#each listed as world (world.name)}{@render card(world)}{/each}
    </ul>
  {/if}
</section>

<style>
  .head {
    display: flex;
    align-items: center;
    justify-content: space-between;
    gap: var(--s3);
    min-height: 2.5rem;
  }
  h2 {
    font-size: var(--text-l);
  }
  ul {
    display: grid;
    grid-template-columns: repeat(auto-fill, minmax(min(100%, 17rem), 1fr));
    gap: var(--s4);
    padding-top: var(--s3);
  }
  li {
    display: grid;
    grid-template: auto 1fr auto / minmax(0, 1fr);
    overflow: hidden;
    background: var(--panel);
    border: 1px solid var(--line);
    border-radius: var(--round-m);
    overflow-wrap: anywhere;
  }
  li .soft {
    font-size: var(--text-xs);
    line-height: 1.3;
  }
  .view {
    position: relative;
    height: 3.5rem;
    background: var(--ground);
  }
  .titles {
    padding: var(--s2) var(--s4) 0;
  }
  h3 {
    font-size: var(--text-m);
  }
  .actions {
    display: flex;
    flex-wrap: wrap;
    align-items: center;
    gap: var(--s2);
    min-height: 3.5rem;
    padding: var(--s2) var(--s4);
  }
  .actions p {
    flex: 1 1 3rem;
  }
  .problem,
  .unsaved {
    padding-top: var(--s1);
    font-size: var(--text-xs);
    font-weight: 500;
    white-space: pre-line;
  }
  .problem {
    color: var(--velvet);
  }
  [aria-busy='true'] {
    cursor: progress;
  }
  .failure {
    padding-top: var(--s2);
    color: var(--velvet);
  }
</style>
