<script lang="ts">
  import type { DraftingPart } from '../../lib/editor/drafting';

  interface Props {
    part: DraftingPart;
    /** The model is filling it in. */
    isCurrent: boolean;
    /** It can't be redone or locked now. */
    isHeld: boolean;
    onredo: () => void;
    onlock: (isLocked: boolean) => void;
  }
  let { part, isCurrent, isHeld, onredo, onlock }: Props = $props();

  const title = $derived(part.about.charAt(0).toUpperCase() + part.about.slice(1));
  const remark = $derived.by(() => {
    if (!part.done) return isCurrent ? 'Being written …' : 'Not done yet';
    if (part.hidden) return `Hidden, so that you can play.${part.fallbacks.length > 0 ? ' It has a plain fallback.' : ''}`;
    return part.keptBy !== null && !part.locked ? 'It stays, because a locked part builds on it.' : null;
  });
</script>

<li>
  <h2 class={{ soft: !part.done && !isCurrent }}>{title}</h2>
  {#if part.done}
    <div class="editor-row">
      <button type="button" class="button small" aria-label="Redo {part.about}" disabled={isHeld || part.keptBy !== null} onclick={onredo}>Redo</button>
      <button type="button" class="button small" aria-label="{part.locked ? 'Unlock' : 'Lock'} {part.about}" disabled={isHeld} onclick={() => onlock(!part.locked)}>
        {part.locked ? 'Unlock' : 'Lock'}
      </button>
    </div>
  {/if}
  {#if remark}<p class="editor-hint">{remark}</p>{/if}
  {#if part.fields.length > 0}
    <dl>
      {#each part.fields as { key, text } (key)}
        <dt class="soft">{key.replace(/\d+$/, ' $&')}</dt>
        <dd><bdi>{text}</bdi>{#if part.fallbacks.includes(key)}&nbsp;<span class="plain">Plain fallback</span>{:else if part.kept.includes(key)}&nbsp;<span class="plain">Nothing new came</span>{/if}</dd>
      {/each}
    </dl>
  {/if}
</li>

<style>
  li {
    display: grid;
    grid-template-columns: minmax(0, 1fr) auto;
    align-items: center;
    column-gap: var(--s3);
    padding: var(--s3) var(--s4);
    overflow-wrap: anywhere;
  }
  li:not(:first-child) {
    border-top: 1px solid var(--line);
  }
  h2 {
    font-size: var(--text-m);
  }
  p,
  dl {
    grid-column: 1 / -1;
  }
  dl {
    display: grid;
    grid-template-columns: 5.5rem minmax(0, 1fr);
    gap: var(--s1) var(--s2);
    margin: var(--s2) 0 0;
    font-size: var(--text-s);
  }
  dd {
    margin: 0;
  }
  .plain {
    color: var(--brass);
    font-size: var(--text-xs);
    font-weight: 500;
    white-space: nowrap;
  }
</style>
