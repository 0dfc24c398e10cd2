<script lang="ts">
  import { casts } from '../../lib/casts.svelte';
  import { gallery } from '../../lib/talks/gallery.svelte';
  import type { Likeness } from '../../lib/talks/rooms';
  import Avatar from '../companions/Avatar.svelte';
  import Face from '../Face.svelte';

  let { world, who, size }: { world: string; who: Likeness; size: string } = $props();

  /** A character that is not in the public cast is fetched by its id. */
  function picture(): string | null | undefined {
    if (who.thumbnail !== undefined) return who.thumbnail;
    const cast = casts.of(world);
    const listed = cast?.find(({ slug, id }) => (id ? id === who.character_id : slug === who.character));
    if (!cast || listed || !who.character_id) return casts.picture(world, listed?.name ?? who.name);

    // A guest may see the face of the host's private character, but nothing else of them.
    const found = gallery().find(who.character_id);
    return found === null ? `/api/characters/id/${who.character_id}/thumbnail` : found?.thumbnail;
  }
</script>

{#if who.character && who.companion}
  <Avatar {world} character={who.character} creature={who.companion} mood="neutral" {size} />
{:else if who.role === 'user'}
  <Face name={who.name} {size} plain />
{:else}
  <Face name={who.name} {size} {picture} />
{/if}
