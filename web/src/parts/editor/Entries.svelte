<script lang="ts">
  import ChevronDown from '@lucide/svelte/icons/chevron-down';
  import Plus from '@lucide/svelte/icons/plus';
  import { type Snippet, tick } from 'svelte';
  import type { Table } from '../../lib/editor/document';
  import { getForms } from '../../lib/editor/forms.svelte';
  import { plural } from '../../lib/format';
  import { holds } from '../../lib/holds';
  import Confirm from '../Confirm.svelte';
  import Count from './Count.svelte';
  import Group from './Group.svelte';
  import Problems from './Problems.svelte';

  // A list of the file, such as its characters. Only the open entry has a form, so a long list stays quick.

  interface Props {
    list: string;
    /** What one entry is called. */
    noun: string;
    /** An entry's title, and a few words beside it. */
    describe: (entry: Table) => readonly [string, string];
    /** Makes a new entry. Without it, entries are neither added nor removed here. */
    fresh?: () => Table;
    icon?: Snippet<[number]>;
    /** Further buttons beside the one that adds an entry. */
    tools?: Snippet;
    form: Snippet<[string, number]>;
  }
  let { list, noun, describe, fresh, icon, tools, form }: Props = $props();

  /** Longer lists can be searched, and show no more than the maximum at once. */
  const SEARCHED_FROM = 12;
  const SHOWN_MAX = 200;

  const forms = getForms();
  let words = $state('');
  let removing = $state<{ pointer: string; title: string } | null>(null);
  let addButton = $state<HTMLElement>();

  const article = $derived(/^[aeiou]/.test(noun) ? 'an' : 'a');
  const open = $derived(forms.opened.get(list));
  const all = $derived(forms.entries(list).map((entry, index) => ({ index, words: describe(entry) })));
  const found = $derived(all.filter((one) => one.index === open || words === '' || holds(one.words[0], words)));
  const shown = $derived(found.filter(({ index }, at) => at < SHOWN_MAX || index === open));

  async function toggle(index: number, button: HTMLElement): Promise<void> {
    if (index === open) forms.opened.delete(list);
    else forms.opened.set(list, index);
    await tick();
    button.scrollIntoView({ block: 'nearest' });
  }

  async function add(value: Table): Promise<void> {
    forms.draft.change({ op: 'append', pointer: list, value });
    await forms.reveal(`${list}/${all.length - 1}`);
    if (document.activeElement instanceof HTMLInputElement || document.activeElement instanceof HTMLTextAreaElement) document.activeElement.select();
  }

  async function remove(pointer: string): Promise<void> {
    forms.opened.delete(list);
    forms.draft.change({ op: 'remove', pointer });
    setTimeout(() => addButton?.focus());
  }
</script>

<div class="editor-stack" {@attach forms.place(list)}>
  <Problems problems={forms.problemsWithin(list).filter(({ pointer }) => pointer === list)} />
  {#if fresh || all.length >= SEARCHED_FROM}
    <div class="editor-row">
      {#if fresh}
        <button type="button" class="button small" bind:this={addButton} onclick={() => add(fresh())}>
          <Plus size={16} aria-hidden="true" />Add {article} {noun}
        </button>
      {/if}
      {@render tools?.()}
      {#if all.length >= SEARCHED_FROM || words !== ''}
        {const label = $derived(`Find among ${plural(all.length, noun)}`)}
        <input type="search" class="field" dir="auto" autocomplete="off" aria-label={label} placeholder={label} bind:value={words} />
      {/if}
    </div>
  {/if}

  {#if shown.length > 0}
    <ul class="entries">
      {#each shown as { index, words: [given, aside] } (index)}
        {const pointer = $derived(`${list}/${index}`)}
        {const title = $derived(given || `Unnamed ${noun}`)}
        <li>
          <button type="button" class="head" aria-expanded={index === open} onclick={(event) => toggle(index, event.currentTarget)}>
            {@render icon?.(index)}
            <span class="title name">{title}</span>
            <span class="aside soft">{aside}</span>
            <Count count={forms.problemsWithin(pointer).length} />
            <ChevronDown size={18} aria-hidden="true" />
          </button>
          {#if index === open}
            <div class="form">
              <Group {pointer}>
                {@render form(pointer, index)}
                {#if fresh}<div><button type="button" class="button small remove" onclick={() => (removing = { pointer, title })}>Remove this {noun}</button></div>{/if}
              </Group>
            </div>
          {/if}
        </li>
      {/each}
    </ul>
  {/if}
  {#if found.length > shown.length}<p class="editor-lead">Search to find the other {found.length - shown.length}.</p>{/if}
</div>

{#if removing}
  {const { pointer, title } = $derived(removing)}
  <Confirm title="Remove this {noun}?" text="“{title}” is taken out of the text. The world changes when you save." verb="Remove" drop={() => remove(pointer)} onclose={() => (removing = null)} />
{/if}

<style>
  [type='search'] {
    flex: 1 1 12rem;
    min-height: 2rem;
    font-size: var(--text-s);
  }
  .entries {
    background: var(--panel);
    border: 1px solid var(--line);
    border-radius: var(--round-m);
  }
  li + li {
    border-top: 1px solid var(--line);
  }
  .head {
    display: flex;
    align-items: center;
    gap: var(--s3);
    width: 100%;
    min-height: 3rem;
    padding-inline: var(--s3);
    text-align: start;
  }
  .head:hover {
    background: color-mix(in srgb, var(--ink) 5%, transparent);
  }
  .head > :global(svg) {
    flex: none;
  }
  [aria-expanded='true'] > :global(svg) {
    rotate: 180deg;
  }
  .title,
  .aside {
    overflow: hidden;
    text-overflow: ellipsis;
    white-space: nowrap;
  }
  .title {
    font-weight: 500;
  }
  .aside {
    flex: 1 1 0;
    font-size: var(--text-xs);
  }
  .form {
    padding: var(--s2) var(--s4) var(--s4);
  }
  .remove {
    margin-top: var(--s2);
    border-color: currentColor;
    color: var(--velvet);
  }
</style>
