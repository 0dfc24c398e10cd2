<script lang="ts">
  import Image from '@lucide/svelte/icons/image';
  import { describe } from '../../lib/api/client';
  import { fittedPicture } from '../../lib/editor/files';
  import FileField from './FileField.svelte';

  interface Props {
    label: string;
    /** The file that has been chosen. */
    picture: Blob | null;
    /** The URL of the picture that is stored. It becomes null when the user removes that. */
    stored?: string | null;
    /** A chosen file is being scaled down. */
    isBusy?: boolean;
  }
  let { label, picture = $bindable(), stored = $bindable(null), isBusy = $bindable(false) }: Props = $props();

  const id = $props.id();
  const chosen = $derived(picture === null ? null : URL.createObjectURL(picture));
  const shown = $derived(chosen ?? stored);

  let failure = $state<string | null>(null);

  async function choose([file]: File[]): Promise<void> {
    if (!file) return;
    failure = null;
    isBusy = true;
    try {
      picture = await fittedPicture(file);
    } catch (error) {
      failure = describe(error);
    }
    isBusy = false;
  }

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
    <label class="label" for={id}>{label}</label>
    <FileField {id} accept="image/*" onfiles={choose} />
    {#if failure}<p role="alert">{failure}</p>{/if}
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
    object-position: 50% 20%;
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
