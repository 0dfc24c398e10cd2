<script lang="ts">
  import { describeError } from '../../lib/api/plain';
  import type { Talk } from '../../lib/talks/talk.svelte';
  import { rename } from '../../lib/you/account';

  /**
   * Asks a guest for a name. It is rendered inside the composer's form, so it can't be a form
   * itself.
   */
  let { talk }: { talk: Talk } = $props();

  const QUESTION = 'What should they call you?';

  let name = $state('');
  let isBusy = $state(false);

  async function give(): Promise<void> {
    if (isBusy || name.trim() === '') return;
    const open = talk;
    isBusy = true;
    open.failure = null;
    try {
      await rename(name.trim());
      open.reintroduce();
      document.getElementById('words')?.focus();
    } catch (error) {
      open.failure = describeError(error);
    } finally {
      isBusy = false;
    }
  }

  function pressed(event: KeyboardEvent): void {
    if (event.key !== 'Enter' || event.isComposing) return;
    event.preventDefault();
    void give();
  }
</script>

<div class="asks">
  <input class="field" dir="auto" autocomplete="nickname" aria-label={QUESTION} placeholder={QUESTION} bind:value={name} onkeydown={pressed} />
  <button type="button" class="button small" disabled={isBusy || name.trim() === ''} onclick={give}>Use this name</button>
</div>

<style>
  .asks {
    display: grid;
    grid-template-columns: minmax(0, 16rem) max-content;
    gap: var(--s2);
    margin-bottom: var(--s1);
  }
  input {
    min-height: 2rem;
    padding-block: 0;
  }
  /* Above an on-screen keyboard, leave the space to the text. */
  @media (height <= 30rem) {
    .asks:not(:focus-within) {
      display: none;
    }
  }
</style>
