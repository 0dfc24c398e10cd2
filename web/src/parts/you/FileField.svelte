<script lang="ts">
  import type { HTMLInputAttributes } from 'svelte/elements';

  /** Hands the chosen files on and forgets them, so that the same file can be chosen again. */
  let { onfiles, ...attributes }: HTMLInputAttributes & { onfiles: (files: File[]) => unknown } = $props();

  function take(field: HTMLInputElement): void {
    const files = [...(field.files ?? [])];
    field.value = '';
    onfiles(files);
  }
</script>

<input {...attributes} type="file" onchange={(event) => take(event.currentTarget)} />

<style>
  /* The browser's own text would always say that no file is chosen. */
  input {
    max-width: 100%;
    font-size: var(--text-s);
    color: transparent;
  }
  input::file-selector-button {
    padding: var(--s1) var(--s3);
    font: inherit;
    font-weight: 500;
    color: var(--ink);
    background: var(--panel);
    border: 1px solid var(--line-strong);
    border-radius: var(--round-s);
    cursor: pointer;
  }
</style>
