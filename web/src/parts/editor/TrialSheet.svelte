<script lang="ts">
  import Dices from '@lucide/svelte/icons/dices';
  import { onMount } from 'svelte';
  import { getForms } from '../../lib/editor/forms.svelte';
  import { Trial } from '../../lib/editor/trial.svelte';
  import Sheet from '../Sheet.svelte';
  import Words from '../talks/Words.svelte';

  let { onclose }: { onclose: () => void } = $props();

  const forms = getForms();
  const trial = new Trial(forms.draft, forms.cast.length === 1 ? (forms.cast[0]?.name ?? '') : '');
  let words = $state('');
  let box = $state<HTMLElement>();

  async function say(event: SubmitEvent): Promise<void> {
    event.preventDefault();
    if (trial.isBusy || words.trim() === '') return;
    const said = words;
    words = '';
    if (!(await trial.say(said))) words ||= said;
    box?.scrollIntoView({ block: 'nearest' });
  }

  onMount(() => trial.begin(trial.partner));
</script>

<Sheet title="Try it" about="It plays the text as it is now. Nothing is stored, and the running world is not touched." {onclose}>
  <div class="editor-stack">
    <div>
      <label class="label" for="trial-partner">What to try</label>
      <select id="trial-partner" class="field" bind:value={() => trial.partner, (partner) => trial.begin(partner)}>
        {#if forms.cast.length !== 1}<option value="">A conversation among the cast</option>{/if}
        {#each forms.cast as { name }}<option value={name}>A talk with {name}</option>{/each}
      </select>
    </div>
    <div class="editor-row tools">
      <label class="editor-switch"><input type="checkbox" role="switch" bind:checked={trial.usesModel} />Use the language model</label>
      <button type="button" class="button small" disabled={trial.partner !== '' && trial.lines.length === 0} onclick={() => trial.again()}>
        <Dices size={16} aria-hidden="true" />Try another version
      </button>
    </div>
    {#if trial.usesModel}<p class="editor-lead">The model writes the next lines. They count towards its daily limits.</p>{/if}

    <div role="log" aria-label="Lines" aria-busy={trial.isBusy}>
      {#each trial.lines as { from, text, fallback }}
        <div class={['line', { own: from === null }]}>
          <p><b class="from">{from ?? 'You'}</b> {#if fallback}<span class="soft">scripted in place of the model</span>{/if}</p>
          <div class="speech"><Words {text} isAnswer={from !== null} /></div>
        </div>
      {/each}
    </div>
    {#if trial.isBusy}<p class="editor-lead" role="status">One moment …</p>{/if}
    {#if trial.failure}<p class="editor-failure" role="alert">{trial.failure}</p>{/if}

    {#if trial.partner !== ''}
      <form onsubmit={say} bind:this={box}>
        <input class="field" dir="auto" autocomplete="off" aria-label="Say something to {trial.partner}" placeholder="Say something to {trial.partner}" bind:value={words} />
        <button type="submit" class="button primary">Send</button>
      </form>
    {/if}
  </div>
</Sheet>

<style>
  .tools {
    justify-content: space-between;
  }
  [role='log'] {
    display: grid;
    gap: var(--s3);
    padding-top: var(--s4);
    border-top: 1px solid var(--line);
  }
  .line {
    font-size: var(--text-xs);
  }
  .own {
    padding-left: var(--s3);
    border-left: 2px solid var(--brass);
  }
  b {
    font-size: var(--text-s);
    font-weight: 500;
  }
  .speech {
    font-size: var(--text-m);
    white-space: pre-line;
  }
  form {
    display: grid;
    grid-template-columns: minmax(0, 1fr) auto;
    gap: var(--s2);
    scroll-margin: var(--s5);
  }
</style>
