<script lang="ts">
  import { untrack } from 'svelte';
  import { describeError } from '../../../lib/api/plain';

  interface Props {
    text: string;
    mayBeEmpty?: boolean;
    save: (text: string) => Promise<void>;
    onclose: () => void;
  }
  let { text, mayBeEmpty = false, save, onclose }: Props = $props();

  let typed = $state(untrack(() => text));
  let failure = $state<string | null>(null);

  function submit(event: SubmitEvent): void {
    event.preventDefault();
    if (typed === text) onclose();
    else save(typed).then(onclose, (error: unknown) => (failure = describeError(error)));
  }
</script>

<form onsubmit={submit}>
  <textarea class="field" aria-label="What to remember instead" rows="3" dir="auto" required={!mayBeEmpty} bind:value={typed} {@attach (field) => field.focus()}></textarea>
  {#if failure}<p role="alert">{failure}</p>{/if}
  <button type="button" class="button small" onclick={onclose}>Cancel</button>
  <button type="submit" class="button small primary">Save changes</button>
</form>

<style>
  form {
    display: flex;
    flex-wrap: wrap;
    justify-content: end;
    gap: var(--s2);
  }
  textarea {
    width: 100%;
    padding-block: var(--s2);
  }
  p {
    width: 100%;
    color: var(--velvet);
  }
</style>
