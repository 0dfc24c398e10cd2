<script lang="ts">
  import type { Attachment } from 'svelte/attachments';

  interface Props {
    label: string;
    /** It changes only when the user types, so an untouched text keeps its own line ends. */
    value: string;
    about?: string | undefined;
    rows?: number;
    required?: boolean;
    placeholder?: string;
    /** Keeps the form from being sent while the text is not acceptable. */
    limit?: Attachment<HTMLTextAreaElement> | undefined;
  }
  let { label, value = $bindable(), about, rows = 3, required = false, placeholder, limit }: Props = $props();

  const id = $props.id();
</script>

<div>
  <label class="label" for={id}>{label}</label>
  <textarea {id} class="field" dir="auto" {rows} style:--rows={rows} {required} {placeholder} aria-describedby={about && `${id}-about`} bind:value {@attach limit}></textarea>
  {#if about}<p id="{id}-about" class="soft">{about}</p>{/if}
</div>

<style>
  textarea {
    field-sizing: content;
    min-height: calc(var(--rows) * 1lh + var(--s4) + 2px);
    max-height: max(45dvh, 8rem);
  }
  p {
    font-size: var(--text-s);
  }
</style>
