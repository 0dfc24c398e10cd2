<script lang="ts">
  import { tick, untrack } from 'svelte';
  import { MediaQuery } from 'svelte/reactivity';
  import type { Table } from '../../lib/editor/document';
  import { Draft } from '../../lib/editor/draft.svelte';
  import { Forms, setForms } from '../../lib/editor/forms.svelte';
  import { type Problem, type SavedFile, worldFiles } from '../../lib/editor/requests';
  import { keepUnsaved, unsavedOf } from '../../lib/editor/unsaved';
  import { router } from '../../lib/router.svelte';
  import { setPageTitle } from '../../lib/title.svelte';
  import ActionsForm from './ActionsForm.svelte';
  import BondsForm from './BondsForm.svelte';
  import CastForm from './CastForm.svelte';
  import FactsForm from './FactsForm.svelte';
  import Findings from './Findings.svelte';
  import Head from './Head.svelte';
  import PlacesForm from './PlacesForm.svelte';
  import Tabs from './Tabs.svelte';
  import TextPane from './TextPane.svelte';
  import ValuesForm from './ValuesForm.svelte';
  import WorldForm from './WorldForm.svelte';
  import './editor.css';

  // The forms, and on request the file's text beside them. In a narrow window the text is one more tab.
  let { file, schema }: { file: SavedFile; schema: Table } = $props();

  const FORMS = { World: WorldForm, Cast: CastForm, Relationships: BondsForm, Places: PlacesForm, Facts: FactsForm, Values: ValuesForm, Actions: ActionsForm };

  const draft = untrack(() => new Draft(worldFiles, file, unsavedOf(file.world.name)));
  const forms = setForms(untrack(() => new Forms(draft, schema)));
  const narrow = new MediaQuery('(width <= 60rem)');
  let pane = $state<TextPane>();
  let showsText = $state(false);

  const isReady = $derived(draft.isReady);
  const marks = $derived(new Map(draft.problems.map(({ line, message }) => [line, message])));

  async function showLine({ line, column }: Pick<Problem, 'line' | 'column'>): Promise<void> {
    if (narrow.current) forms.tab = 'Text';
    showsText = true;
    await tick();
    pane?.show(line, column);
  }

  async function showField(problem: Problem): Promise<void> {
    if (await forms.reveal(problem.pointer)) pane?.show(problem.line);
    else await showLine(problem);
  }

  setPageTitle(() => ['Edit', draft.saved.world.title]);
  $effect(() => keepUnsaved(draft.name, draft.unsaved));
  $effect(() => () => draft.close());
  // A link from a talk names its character.
  $effect(() => {
    if (!isReady) return;
    untrack(() => {
      const index = forms.cast.findIndex(({ slug }) => slug !== null && slug === router.query.get('character'));
      if (index >= 0) void forms.reveal(`/characters/${index}`);
    });
  });
  $effect(() => {
    if (!narrow.current && forms.tab === 'Text') forms.tab = 'World';
  });
</script>

{#snippet text()}
  <TextPane bind:this={pane} text={draft.text} label="The file’s text" {marks} ontype={(typed) => draft.type(typed)} />
{/snippet}

<div class={['editor', { folded: !showsText }]} data-stage="table">
  <Head {draft} />
  <div class="tabs">
    <Tabs hasText={narrow.current} panel="editor-panel" />
    {#if !narrow.current}<button type="button" class="button small" aria-pressed={showsText} onclick={() => (showsText = !showsText)}>Show the file</button>{/if}
  </div>

  {#key forms.tab}
    <div id="editor-panel" class={['panel', { text: forms.tab === 'Text' }]} role="tabpanel" aria-label={forms.tab} tabindex={draft.isReadable ? undefined : 0}>
      {#if forms.tab === 'Text'}
        {@render text()}
      {:else if draft.isReady}
        {const Form = $derived(FORMS[forms.tab])}
        {#if !draft.isReadable}
          <p class="unreadable">
            The forms can’t be used while the text is not valid TOML.
            <button type="button" class="button small" onclick={() => showLine(draft.problems[0] ?? { line: 1, column: 1 })}>Show the mistake</button>
          </p>
        {/if}
        <fieldset class="editor-stack" disabled={!draft.isReadable}><Form /></fieldset>
      {/if}
    </div>
  {/key}
  {#if !narrow.current && showsText}<div class="beside">{@render text()}</div>{/if}

  <div class="findings"><Findings {draft} onfield={showField} online={showLine} /></div>
</div>

<style>
  .editor {
    display: grid;
    grid-template:
      'top top' auto
      'tabs tools' auto
      'panel text' minmax(0, 1fr)
      'findings findings' auto / minmax(0, 1fr) minmax(0, 1fr);
    height: var(--free);
    min-height: 26rem;
  }
  .tabs {
    grid-area: tabs;
    display: grid;
    grid-auto-flow: column;
    grid-template-columns: minmax(0, 1fr);
    align-items: end;
    padding-left: var(--gutter);
    background: var(--ground);
    border-bottom: 1px solid var(--line);
  }
  .panel {
    grid-area: panel;
    position: relative;
    padding: var(--s4) var(--gutter) var(--s6);
    overflow-y: auto;
    outline-offset: -2px;
  }
  .tabs .button {
    margin-bottom: var(--s1);
  }
  @media (width > 60rem) {
    .editor {
      grid-template-columns: minmax(0, 1.25fr) minmax(0, 1fr);
    }
    .folded .panel {
      grid-column: 1 / -1;
      padding-inline: max(var(--gutter), 50% - 26rem);
    }
  }
  .beside {
    grid-area: text;
    border-left: 1px solid var(--line);
  }
  .findings {
    grid-area: findings;
  }
  fieldset:disabled {
    opacity: 0.6;
  }
  .unreadable {
    position: sticky;
    top: 0;
    z-index: 1;
    display: flex;
    flex-wrap: wrap;
    align-items: center;
    justify-content: space-between;
    gap: var(--s2);
    margin-bottom: var(--s4);
    padding: var(--s2) var(--s3);
    background: var(--velvet-soft);
    border-left: 3px solid var(--velvet);
    border-radius: var(--round-s);
    font-size: var(--text-s);
  }
  @media (width <= 60rem) {
    .editor {
      display: flex;
      flex-direction: column;
      height: auto;
      min-height: var(--free);
    }
    .tabs {
      padding-inline: var(--s2);
    }
    .panel {
      flex: 1;
      overflow-y: visible;
    }
    /* A field that gets the focus stays clear of the bars above and below. */
    .panel :global(*) {
      scroll-margin-block: 9rem;
    }
    .text {
      min-height: 16rem;
      padding: 0;
    }
    .text > :global(*) {
      position: absolute;
      inset: 0;
    }
    .unreadable {
      position: static;
    }
  }
  @media (width <= 60rem) and (height > 36rem) {
    .findings {
      position: sticky;
      bottom: var(--bar);
    }
  }
</style>
