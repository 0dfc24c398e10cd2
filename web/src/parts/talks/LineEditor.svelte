<script lang="ts" module>
  import { perVisitor } from '../../lib/me.svelte';

  /** Edits that were neither saved nor cancelled, by the line and the text that they began with. */
  const unfinished = perVisitor(() => new Map<string, string>());
</script>

<script lang="ts">
  import { untrack } from 'svelte';
  import { describeError } from '../../lib/api/plain';

  interface Props {
    /** Identifies the line. */
    of: string;
    original: string;
    /** What else saving will change. */
    warning?: string | undefined;
    onsave: (text: string) => Promise<void>;
    onclose: () => void;
  }
  let { of, original, warning, onsave, onclose }: Props = $props();

  const key = untrack(() => `${of} ${original}`);
  let text = $state(unfinished().get(key) ?? untrack(() => original));
  let failure = $state<string | null>(null);

  function finish(): void {
    unfinished().delete(key);
    onclose();
  }

  /** Lets the box grow with its text, up to its `max-height`. Only some browsers can do that by CSS. */
  function fitText(field: HTMLElement): void {
    void text;
    const overflow = field.scrollHeight - field.clientHeight;
    if (overflow > 0) field.style.height = `${field.offsetHeight + overflow}px`;
  }

  async function keep(event: SubmitEvent): Promise<void> {
    event.preventDefault();
    try {
      if (text.trim() !== original) await onsave(text.trim());
      finish();
    } catch (error) {
      failure = describeError(error);
    }
  }
</script>

<form onsubmit={keep}>
  <textarea class="field" aria-label="The words of this line" rows="4" dir="auto" required bind:value={text} oninput={({ currentTarget }) => unfinished().set(key, currentTarget.value)} onkeydown={(event) => event.key === 'Escape' && onclose()} {@attach (field) => field.focus()} {@attach fitText}></textarea>
  {#if warning}<p class="soft">{warning}</p>{/if}
  {#if failure}<p class="failure" role="alert">{failure}</p>{/if}
  <div class="buttons">
    <button type="button" class="button small" onclick={finish}>Cancel</button>
    <button type="submit" class="button small primary">Save changes</button>
  </div>
</form>

<style>
  form {
    display: grid;
    gap: var(--s2);
    width: 34rem;
    max-width: 100%;
  }
  textarea {
    min-height: 5lh;
    max-height: 55dvh;
    padding-block: var(--s2);
  }
  .soft {
    font-size: var(--text-xs);
    text-align: start;
  }
  .failure {
    white-space: pre-line;
  }
  .buttons {
    display: flex;
    flex-wrap: wrap;
    justify-content: end;
    gap: var(--s2);
  }
</style>
