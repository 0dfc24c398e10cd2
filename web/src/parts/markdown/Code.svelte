<script lang="ts">
  import Check from '@lucide/svelte/icons/check';
  import Copy from '@lucide/svelte/icons/copy';
  import { copy } from '../../lib/talks/clipboard';

  let { language, text, tabindex }: { language: string; text: string; tabindex: number } = $props();

  /**
   * Splits code into chunks of 40 lines that are laid out separately, so that adding a line doesn't
   * lay out all the earlier ones again.
   */
  const CHUNK = /(?:[^\n]*\n|[^\n]+){1,40}/g;

  /** The text that is on the clipboard. */
  let copied = $state<string | null>(null);

  async function copyIt(): Promise<void> {
    const wanted = text;
    copied = (await copy(wanted)) ? wanted : null;
  }
</script>

<div class="code" dir="ltr">
  <div class="top">
    <span class="language">{language}</span>
    <button type="button" {tabindex} onclick={copyIt}>
      {#if copied === text}<Check size={14} aria-hidden="true" /> Copied{:else}<Copy size={14} aria-hidden="true" /> Copy code{/if}
    </button>
  </div>
  <!-- A region that scrolls must be reachable by keyboard. -->
  <!-- svelte-ignore a11y_no_noninteractive_tabindex -->
  <pre {tabindex}><code>{#each text.match(CHUNK) ?? [] as chunk}<span>{chunk}</span>{/each}</code></pre>
</div>

<style>
  .code {
    border: 1px solid color-mix(in srgb, currentColor 16%, transparent);
    border-radius: var(--round-s);
    background: color-mix(in srgb, currentColor 5%, transparent);
  }
  .top {
    display: flex;
    align-items: center;
    justify-content: space-between;
    gap: var(--s4);
    padding-inline: var(--s3);
    border-bottom: 1px solid color-mix(in srgb, currentColor 12%, transparent);
    font: var(--text-xs) var(--sans);
    user-select: none;
  }
  button {
    flex: none;
    display: flex;
    align-items: center;
    gap: var(--s1);
    min-height: 2rem;
  }
  button:hover {
    text-decoration: underline;
  }
  pre {
    margin: 0;
    padding: var(--s2) var(--s3);
    overflow-x: auto;
    scrollbar-width: thin;
    tab-size: 4;
  }
  pre,
  code {
    font: var(--text-xs) / 1.5 var(--mono);
  }
  code,
  code span {
    display: block;
  }
</style>
