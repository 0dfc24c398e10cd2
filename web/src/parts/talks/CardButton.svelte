<script lang="ts">
  import IdCard from '@lucide/svelte/icons/id-card';
  import { Answer } from '../../lib/api/answer.svelte';
  import { editorPath } from '../../lib/editor/paths';
  import { worldFiles } from '../../lib/editor/requests';
  import { to, withQuery } from '../../lib/route';
  import type { GalleryCharacter } from '../../lib/talks/gallery.svelte';
  import { worlds } from '../../lib/worlds.svelte';
  import Later from '../Later.svelte';

  /**
   * Leads from a talk to the place where its character is described: the user's own card, the world's editor, or the
   * character's page. Without `hasWords` it is only an icon.
   */
  let { character, hasWords = false }: { character: GalleryCharacter; hasWords?: boolean } = $props();

  const load = () => import('../characters/CharacterSheet.svelte');

  let isOpen = $state(false);

  const { id, label, own, slug, world, visibility } = $derived(character);
  const files = new Answer(() => (worlds.isOperator && !own ? worldFiles.list() : null));
  const isInEditor = $derived(files.value?.items.some(({ name, hidesSolution }) => name === world && !hidesSolution) ?? false);
  const words = $derived(own || isInEditor ? `Edit the card of ${label}` : `The page of ${label}`);
  const look = $derived({ class: hasWords ? 'button small' : 'icon-button', 'aria-label': words, title: words });
</script>

{#snippet content()}<IdCard size={20} aria-hidden="true" />{#if hasWords}<span class="name">{words}</span>{/if}{/snippet}

{#if own}
  <button type="button" {...look} onclick={() => (isOpen = true)}>{@render content()}</button>
{:else if isInEditor}
  <a {...look} href={withQuery(editorPath(world), { character: slug })}>{@render content()}</a>
{:else if hasWords && visibility === 'public'}
  <a {...look} href={to.character(world, slug)}>{@render content()}</a>
{/if}
{#if isOpen}<Later {load} props={{ id, onclose: () => (isOpen = false) }} as="sheet" />{/if}

<style>
  .name {
    white-space: normal;
  }
  @media (width <= 30rem) {
    .icon-button {
      display: none;
    }
  }
</style>
