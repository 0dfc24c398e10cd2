<script lang="ts">
  import FileUp from '@lucide/svelte/icons/file-up';
  import { untrack } from 'svelte';
  import { droppedFiles, picked, type PickedFile } from '../lib/characters/dropped';
  import { importer } from '../lib/characters/importer.svelte';
  import { planCards } from '../lib/characters/loose-cards';
  import type { ImportPlan } from '../lib/characters/steps';
  import { type TavernFolder, tavernFolders } from '../lib/characters/tavern/folder';
  import { sentence } from '../lib/editor/requests';
  import { heading } from '../lib/heading';
  import { me } from '../lib/me.svelte';
  import { setPageTitle } from '../lib/title.svelte';
  import { worlds } from '../lib/worlds.svelte';
  import Collection from '../parts/characters/Collection.svelte';
  import ImportReport from '../parts/characters/ImportReport.svelte';
  import Later from '../parts/Later.svelte';
  import Sheet from '../parts/Sheet.svelte';
  import AccountForm from '../parts/you/AccountForm.svelte';
  import WhoIsHere from '../parts/you/WhoIsHere.svelte';

  const NEWS_MS = 8_000;
  const loadSheet = () => import('../parts/characters/CharacterSheet.svelte');
  const loadQuestion = () => import('../parts/characters/TavernQuestion.svelte');

  /** The character in the editor; without an id, a new one. */
  let edited = $state.raw<{ id?: string } | null>(null);
  /** What somebody without an account has asked for. */
  let afterSignIn = $state.raw<(() => void) | null>(null);
  /** The folders of SillyTavern that the user is asked about. */
  let offered = $state.raw<readonly TavernFolder[]>([]);
  let isDragging = $state(false);
  let news = $state('');
  let failure = $state<string | null>(null);

  const hasAccount = $derived(me.account !== null && !me.isGuest);
  const takesFiles = $derived(worlds.takesCards && edited === null && offered.length === 0);

  setPageTitle(() => ['Characters']);

  $effect(() => {
    if (news === '') return;
    const timer = setTimeout(() => (news = ''), NEWS_MS);
    return () => clearTimeout(timer);
  });

  $effect(() => {
    const work = afterSignIn;
    if (!hasAccount) edited = null;
    if (!hasAccount || !work) return;
    afterSignIn = null;
    untrack(work);
  });

  function withAccount(work: () => void): void {
    if (hasAccount) work();
    else afterSignIn = work;
  }

  async function take(reading: PickedFile[] | Promise<PickedFile[]>): Promise<void> {
    failure = null;
    try {
      const files = await reading;
      if (files.length === 0) throw new Error('There are no files in it.');
      const folders = tavernFolders(files);
      withAccount(() => (folders.length > 0 ? (offered = folders) : importer().add(planCards(files))));
    } catch (error) {
      failure = sentence(error);
    }
  }

  function moveIn(plan: ImportPlan): void {
    offered = [];
    importer().add(plan);
  }

  function onchange({ currentTarget: input }: { currentTarget: HTMLInputElement }): void {
    void take([...(input.files ?? [])].map(picked));
    input.value = '';
  }

  function ondragover(event: DragEvent): void {
    if (edited || !event.dataTransfer?.types.includes('Files')) return;
    event.preventDefault();
    isDragging = takesFiles;
  }

  function ondrop(event: DragEvent): void {
    ondragover(event);
    if (isDragging && event.dataTransfer) void take(droppedFiles(event.dataTransfer));
    isDragging = false;
  }
</script>

<svelte:window {ondrop} {ondragover} ondragleave={(event) => event.relatedTarget === null && (isDragging = false)} />

{#snippet empty()}
  {#if worlds.takesCards}
    <div class="empty">
      <FileUp size={40} strokeWidth={1.25} aria-hidden="true" />
      <h2>Drop your cards here, or a whole folder</h2>
      <p class="soft">They can be PNG, JSON, CHARX or YAML files. From SillyTavern, drop <code>data/default-user</code>, which also brings your chats, lorebooks and personas.</p>
    </div>
  {:else}
    <p class="soft">This server takes no characters from visitors. Whoever runs it can allow them by opening a world for chats, such as Companions.</p>
  {/if}
{/snippet}

<WhoIsHere>
  <div class={['page', { dragging: isDragging }]}>
    <div class="head">
      <div>
        <h1 class="page-title" {@attach heading()}>Characters</h1>
        <p class="soft lead">Choose one to talk.{worlds.takesCards ? ' To add your own, drop their cards or your SillyTavern folder anywhere on this page.' : ''}</p>
      </div>
      {#if worlds.takesCards}
        <label class="button"><input class="hidden-text" type="file" multiple {onchange} />Import cards</label>
        <label class="button"><input class="hidden-text" type="file" webkitdirectory {onchange} />Import a folder</label>
        <button type="button" class="button" onclick={() => withAccount(() => (edited = {}))}>Make a character</button>
      {/if}
    </div>
    {#if failure}<p class="failure" role="alert">{failure}</p>{/if}
    <p class="news" role="status">{#if news}<span>{news}</span>{/if}</p>
    <ImportReport />
    <Collection onedit={(id) => (edited = { id })} {empty} />
  </div>
  {#if edited && hasAccount}<Later load={loadSheet} props={{ ...edited, onclose: () => (edited = null), ondone: (words: string) => (news = words) }} as="sheet" />{/if}
  {#if offered.length > 0 && hasAccount}<Later load={loadQuestion} props={{ folders: offered, onimport: moveIn, onclose: () => (offered = []) }} as="sheet" />{/if}
  {#if afterSignIn}
    <Sheet title="Your own characters" about="You need an account on this server, so that they stay yours alone." onclose={() => (afterSignIn = null)}>
      <AccountForm beginsNew level={3} />
    </Sheet>
  {/if}
</WhoIsHere>

<style>
  .page {
    display: grid;
    grid-template-columns: minmax(0, 1fr);
    gap: var(--s3);
    align-content: start;
    min-height: var(--free);
  }
  .dragging {
    outline: 3px dashed var(--brass);
    outline-offset: -8px;
  }
  .head {
    display: flex;
    flex-wrap: wrap;
    align-items: center;
    gap: var(--s2);
  }
  .head div {
    flex: 1 1 22rem;
  }
  label {
    position: relative;
    cursor: pointer;
  }
  label:has(:focus-visible) {
    outline: 2px solid var(--brass);
    outline-offset: 2px;
  }
  .empty {
    display: grid;
    justify-items: center;
    gap: var(--s3);
    padding: var(--s7) var(--s4);
    border: 2px dashed var(--line-strong);
    border-radius: var(--round-m);
    text-align: center;
    overflow-wrap: anywhere;
  }
  @media (width <= 46rem) {
    .page {
      padding-top: var(--s3);
    }
    .lead {
      display: none;
    }
    .head .button {
      flex: 1 1 auto;
      padding-inline: var(--s1);
      font-size: var(--text-s);
    }
  }
  .news {
    position: fixed;
    inset: auto var(--s3) 5rem;
    z-index: 20;
    text-align: center;
    pointer-events: none;
  }
  .news span {
    display: inline-block;
    padding: var(--s2) var(--s4);
    border: 1px solid var(--line-strong);
    border-radius: var(--round-m);
    background: var(--panel);
    box-shadow: 0 2px 8px var(--shade);
    overflow-wrap: anywhere;
  }
</style>
