<script lang="ts">
  import { casts } from '../../lib/casts.svelte';
  import { getForms } from '../../lib/editor/forms.svelte';
  import Face from '../Face.svelte';

  // The face of a character of the draft: the picture that was just chosen, or the one that the running world has.
  let { index, size = '2rem' }: { index: number; size?: string } = $props();

  /** Drawing more faces than this would delay the list. */
  const DRAWN_MAX = 60;

  const forms = getForms();
  const name = $derived(forms.cast[index]?.name ?? '');
  const slug = $derived(forms.cast[index]?.slug ?? '');

  function picture(): string | null | undefined {
    const { name: world, running } = forms.draft.saved.world;
    const saved = running ? casts.of(world)?.find((member) => member.slug === slug) : undefined;
    return forms.pictures.get(slug) ?? (running ? casts.picture(world, saved?.name ?? name) : null);
  }
  const address = $derived(picture());
</script>

<Face {name} {size} plain={forms.cast.length > DRAWN_MAX && index !== forms.opened.get('/characters')} picture={() => address} />
