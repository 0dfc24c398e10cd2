<script lang="ts">
  import { untrack } from 'svelte';
  import { difference, lineAt, offsetOf } from '../../lib/editor/text';

  // A file's text with line numbers. Lines don't wrap, so each has the same height, and only those in view are numbered.

  interface Props {
    text: string;
    label: string;
    /** The lines that are marked, each with the reason. */
    marks: ReadonlyMap<number, string>;
    /** Without it the text is only read, and its marks are differences instead of problems. */
    ontype?: (text: string) => void;
  }
  let { text, label, marks, ontype }: Props = $props();

  /** Whole pixels, so that the numbers don't drift from their lines. */
  const LINE_PX = Math.round(1.25 * Number.parseFloat(getComputedStyle(document.documentElement).fontSize));

  let area = $state<HTMLTextAreaElement>();
  let scrolled = $state(0);
  let height = $state(0);

  const count = $derived(lineAt(text, text.length));
  const first = $derived(Math.floor(scrolled / LINE_PX) + 1);
  const inView = $derived(Array.from({ length: Math.max(0, Math.min(Math.ceil(height / LINE_PX) + 1, count - first + 1)) }, (_, at) => first + at));

  function scrollTo(line: number): void {
    if (!area) return;
    const top = (line - 1) * LINE_PX;
    if (top < area.scrollTop || top > area.scrollTop + area.clientHeight - 2 * LINE_PX) area.scrollTop = top - area.clientHeight / 3;
  }

  /** Brings a line into view. With a column, the cursor goes there. */
  export function show(line: number, column?: number): void {
    if (area && column !== undefined) {
      const offset = offsetOf(text, line, column);
      area.setSelectionRange(offset, offset);
      area.focus();
    }
    scrollTo(line);
  }

  // Only what differs is replaced, so the cursor stays. What a form has changed comes into view.
  $effect(() => {
    if (!area || area.value === text) return;
    const isFirst = area.value === '';
    const { start, end, text: inserted } = difference(area.value, text);
    area.setRangeText(inserted, start, end, isFirst ? 'start' : 'preserve');
    if (document.activeElement !== area) scrollTo(isFirst ? (untrack(() => [...marks.keys()][0]) ?? 1) : lineAt(text, start));
  });
</script>

<div class={['pane', { compared: !ontype }]} style:--line-height="{LINE_PX}px" style:--digits={Math.max(3, String(count).length)} bind:clientHeight={height}>
  <div class="lines" aria-hidden="true" style:top="{(first - 1) * LINE_PX - scrolled}px">
    {#each inView as line (line)}<div class={{ marked: marks.has(line) }} title={marks.get(line)}><span>{line}</span></div>{/each}
  </div>
  <textarea
    bind:this={area}
    aria-label={label}
    readonly={!ontype}
    wrap="off"
    spellcheck="false"
    autocapitalize="none"
    autocomplete="off"
    oninput={({ currentTarget }) => ontype?.(currentTarget.value)}
    onscroll={({ currentTarget }) => (scrolled = currentTarget.scrollTop)}
  ></textarea>
</div>

<style>
  .pane {
    --gutter-width: calc(var(--digits) * 1ch + var(--s4));
    --mark: var(--velvet);
    position: relative;
    height: 100%;
    overflow: hidden;
    background: linear-gradient(to right, var(--panel-deep) var(--gutter-width), var(--field) 0);
    font: 0.75rem / var(--line-height) var(--mono);
  }
  .compared {
    --mark: var(--brass);
    border: 1px solid var(--line);
  }
  .lines {
    position: absolute;
    inset-inline: 0;
    padding-top: var(--s2);
    color: var(--ink-soft);
  }
  .lines div {
    height: var(--line-height);
  }
  span {
    display: block;
    width: var(--gutter-width);
    padding-right: var(--s2);
    text-align: right;
  }
  .marked {
    background: color-mix(in srgb, var(--mark) 16%, transparent);
  }
  .marked span {
    background: var(--mark);
    color: var(--panel);
  }
  textarea {
    position: absolute;
    left: var(--gutter-width);
    width: calc(100% - var(--gutter-width));
    height: 100%;
    margin: 0;
    padding: var(--s2);
    background: none;
    border: 0;
    outline-offset: -2px;
    resize: none;
    white-space: pre;
    overflow-wrap: normal;
  }
</style>
