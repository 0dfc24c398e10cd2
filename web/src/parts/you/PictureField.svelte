<script lang="ts">
  import Image from '@lucide/svelte/icons/image';
  import FileField from './FileField.svelte';

  interface Props {
    label: string;
    /** The file that has been chosen. */
    picture: Blob | null;
    /** The URL of the picture that is stored. It becomes null when the user removes that. */
    stored?: string | null;
  }
  let { label, picture = $bindable(), stored = $bindable(null) }: Props = $props();

  const id = $props.id();
  const chosen = $derived(picture === null ? null : URL.createObjectURL(picture));
  const shown = $derived(chosen ?? stored);

  $effect(() => {
    const address = chosen;
    return () => {
      if (address !== null) URL.revokeObjectURL(address);
    };
  });
</script>

<div class="picture">
  {#if shown}<img src={shown} alt="" />{:else}<span class="frame"><Image size={22} strokeWidth={1.5} aria-hidden="true" /></span>{/if}
  <div>
    <label class="label" for={id}>{label} (PNG, JPEG or WebP)</label>
    <FileField {id} accept="image/png,image/jpeg,image/webp" onfiles={([file]) => (picture = file ?? picture)} />
    {#if shown}<button type="button" class="without" onclick={() => (picture = stored = null)}>Without a picture</button>{/if}
  </div>
</div>

<style>
  .picture {
    display: grid;
    grid-template-columns: auto minmax(0, 1fr);
    gap: var(--s4);
    align-items: center;
  }
  img,
  .frame {
    width: 4.5rem;
    height: 4.5rem;
    border-radius: 50%;
    object-fit: cover;
  }
  .frame {
    display: grid;
    place-items: center;
    border: 1px dashed var(--line-strong);
    color: var(--brass);
  }
  .without {
    min-height: 2rem;
    font-size: var(--text-s);
    color: var(--ink-soft);
    text-decoration: underline;
    text-underline-offset: 0.2em;
  }
</style>
