<script lang="ts">
  import { untrack } from 'svelte';
  import { describeError } from '../../lib/api/plain';
  import type { TalkLine } from '../../lib/talks/lines';
  import type { Talk } from '../../lib/talks/talk.svelte';

  let { talk, line, onclose }: { talk: Talk; line: TalkLine; onclose: () => void } = $props();

  let text = $state(untrack(() => line.text));
  let failure = $state<string | null>(null);

  async function keep(event: SubmitEvent): Promise<void> {
    event.preventDefault();
    try {
      if (text.trim() !== line.text) await talk.edit(line, text.trim());
      onclose();
    } catch (error) {
      failure = describeError(error);
    }
  }
</script>

<form onsubmit={keep}>
  <textarea class="field" aria-label="The words of this line" rows="4" dir="auto" required bind:value={text} onkeydown={({ key }) => key === 'Escape' && onclose()} {@attach (field) => field.focus()}></textarea>
  {#if failure}<p class="failure" role="alert">{failure}</p>{/if}
  <div class="buttons">
    <button type="button" class="button small" onclick={onclose}>Cancel</button>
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
    padding-block: var(--s2);
  }
  .buttons {
    display: flex;
    flex-wrap: wrap;
    justify-content: end;
    gap: var(--s2);
  }
</style>
