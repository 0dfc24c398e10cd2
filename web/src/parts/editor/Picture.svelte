<script lang="ts">
  import { casts } from '../../lib/casts.svelte';
  import { fittedPicture, PICTURE_MIB_MAX } from '../../lib/editor/files';
  import { getForms } from '../../lib/editor/forms.svelte';
  import { worldFiles } from '../../lib/editor/requests';
  import { worlds } from '../../lib/worlds.svelte';
  import FileButton from './FileButton.svelte';
  import MemberFace from './MemberFace.svelte';

  // A character's picture. It is a file beside the world's, and is found by the character's slug.
  let { index }: { index: number } = $props();

  const forms = getForms();
  const { draft } = forms;

  async function take(file: File): Promise<void> {
    const name = forms.cast[index]?.name;
    await draft.settle();
    const slug = forms.cast.find((member) => member.name === name)?.slug;
    if (!slug) throw new Error('Correct the world’s problems first.');

    const picture = await fittedPicture(file);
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
      PNG, JPEG, WebP or SVG. One of more than {PICTURE_MIB_MAX} MiB is scaled down. It replaces the old picture at once. A world’s first picture shows once you save.
    </p>
  </div>
</div>

<style>
  .picture {
    display: flex;
    align-items: center;
    gap: var(--s4);
  }
</style>
