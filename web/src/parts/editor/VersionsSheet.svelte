<script lang="ts">
  import { Answer } from '../../lib/api/answer.svelte';
  import type { Draft } from '../../lib/editor/draft.svelte';
  import { worldFiles } from '../../lib/editor/requests';
  import { moment } from '../../lib/figures';
  import ConfirmButton from '../ConfirmButton.svelte';
  import Sheet from '../Sheet.svelte';
  import Comparison from './Comparison.svelte';

  let { draft, onrestore, onclose }: { draft: Draft; onrestore: (text: string) => void; onclose: () => void } = $props();

  const file = new Answer(() => worldFiles.read(draft.name));
  const versions = $derived(file.value?.earlier ?? []);
  let chosen = $derived(versions[0]?.number);
  const earlier = new Answer(() => (chosen === undefined ? null : worldFiles.earlier(draft.name, chosen)));
  const failure = $derived(file.failure ?? earlier.failure);
</script>

<Sheet title="Earlier versions" about="Saving keeps the text that it replaces." {onclose}>
  <div class="editor-stack">
    {#if versions.length > 0}
      <div>
        <label class="label" for="earlier-version">Version</label>
        <select id="earlier-version" class="field" bind:value={chosen}>
          {#each versions as { number, replacedAt } (number)}
            <option value={number}>{replacedAt ? `Version ${number}, replaced ${moment(replacedAt, Date.now())}` : 'The version that still runs'}</option>
          {/each}
        </select>
      </div>
    {:else if file.value}
      <p class="soft">There are none yet.</p>
    {/if}
    {#if failure}<p class="editor-failure" role="alert">{failure}</p>{/if}

    {#if earlier.value}
      {const { text } = $derived(earlier.value)}
      <Comparison {text} own={draft.text} label="The earlier text" />
      <div>
        <ConfirmButton
          class="button primary"
          question={{
            title: 'Bring back this version?',
            text: `It is saved at once, and the version that is saved now becomes an earlier one.${draft.unsaved ? ' Your unsaved changes are deleted.' : ''}`,
            verb: 'Bring it back',
          }}
          drop={() => onrestore(text)}>Bring it back</ConfirmButton>
      </div>
    {/if}
  </div>
</Sheet>
