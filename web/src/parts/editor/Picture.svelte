<script lang="ts">
  import { casts } from '../../lib/casts.svelte';
  import { fittedPicture, PICTURE_MIB_MAX } from '../../lib/editor/files';
  import { getForms } from '../../lib/editor/forms.svelte';
  import { sentence, worldFiles } from '../../lib/editor/requests';
  import { worlds } from '../../lib/worlds.svelte';
  import Confirm from '../Confirm.svelte';
  import FileButton from './FileButton.svelte';
  import MemberFace from './MemberFace.svelte';

  // A character's picture. It is a file beside the world's, and is found by the character's slug.
  let { index }: { index: number } = $props();

  const forms = getForms();
  const { draft } = forms;

  /** The chosen picture, while the user is asked whether it may replace the present one. */
  let replacement = $state.raw<Blob | null>(null);

  async function take(file: File): Promise<void> {
    const picture = await fittedPicture(file);
    const slug = forms.cast[index]?.slug ?? '';
    const hasPicture = forms.pictures.has(slug) || casts.of(draft.name)?.some((member) => member.slug === slug && member.picture);
    if (hasPicture) replacement = picture;
    else await store(picture);
  }

  async function store(picture: Blob): Promise<void> {
    const name = forms.cast[index]?.name;
    await draft.settle();
    const slug = forms.cast.find((member) => member.name === name)?.slug;
    if (!slug) throw new Error('Correct the world’s problems first.');

    const { path } = await worldFiles.attach(draft.name, 'picture', picture, slug);
    // A character that is not saved yet would get another slug with another name, and lose the picture.
    const at = forms.cast.findIndex((member) => member.slug === slug);
    const isSaved = casts.of(draft.name)?.some((member) => member.slug === slug) ?? false;
    if (at >= 0 && !isSaved) draft.set(`/characters/${at}/slug`, slug);
    if (forms.value('/world/faces') === undefined) draft.set('/world/faces', path);
    forms.pictures.set(slug, URL.createObjectURL(picture));
    await worlds.changed({ hasNewPictures: true });
  }
</script>

<div class="picture">
  <MemberFace {index} size="4rem" />
  <div>
    <div class="editor-row"><FileButton label="Choose a picture" accept=".png,.jpg,.jpeg,.webp,.svg" {take} /></div>
    <p class="editor-hint">
      PNG, JPEG, WebP or SVG. One of more than {PICTURE_MIB_MAX} MiB is scaled down. A world’s first picture shows once you save.
    </p>
  </div>
</div>

{#if replacement}
  {const picture = $derived(replacement)}
  <Confirm
    title="Replace the picture of {forms.cast[index]?.name}?"
    text="The present one is replaced at once, without saving the world."
    verb="Replace"
    drop={() => store(picture)}
    describeFailure={sentence}
    onclose={() => (replacement = null)}
  />
{/if}

<style>
  .picture {
    display: flex;
    align-items: center;
    gap: var(--s4);
  }
</style>
