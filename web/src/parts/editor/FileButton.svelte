<script lang="ts">
  import { sentence } from '../../lib/editor/requests';

  // A button that asks for files, and says why they couldn't be used.

  interface Props {
    label: string;
    accept: string;
    multiple?: boolean;
    /** Is called for one file after the other. */
    take: (file: File) => Promise<void> | void;
  }
  let { label, accept, multiple = false, take }: Props = $props();

  let isBusy = $state(false);
  let failures = $state<string[]>([]);

  async function choose({ currentTarget: input }: { currentTarget: HTMLInputElement }): Promise<void> {
    const files = [...(input.files ?? [])];
    input.value = '';
    failures = [];
    isBusy = true;
    for (const file of files) {
      try {
        await take(file);
      } catch (error) {
        const why = sentence(error);
        failures.push(why.includes(file.name) ? why : `“${file.name}” was not added. ${why}`);
      }
    }
    isBusy = false;
  }
</script>

<label class="button small" aria-busy={isBusy}>
  <input class="hidden-text" type="file" {accept} {multiple} onchange={choose} />{label}{isBusy ? ': uploading …' : ''}
</label>
{#if failures.length > 0}<p class="editor-failure" role="alert">{failures.join('\n')}</p>{/if}

<style>
  label {
    position: relative;
    cursor: pointer;
  }
  label:has(:focus-visible) {
    outline: 2px solid var(--brass);
    outline-offset: 2px;
  }
  [aria-busy='true'] {
    cursor: progress;
  }
  p {
    flex-basis: 100%;
  }
</style>
