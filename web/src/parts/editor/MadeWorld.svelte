<script lang="ts">
  import { casts } from '../../lib/casts.svelte';
  import { editorPath } from '../../lib/editor/paths';
  import { type SavedFile, sentence } from '../../lib/editor/requests';
  import { to } from '../../lib/route';
  import { worlds } from '../../lib/worlds.svelte';
  import TalkButton from '../character/TalkButton.svelte';
  import Face from '../Face.svelte';

  // A world that was just made, and the ways into it.
  let { made }: { made: SavedFile } = $props();

  const SHOWN_MAX = 12;

  const world = $derived(worlds.named(made.world.name));
  const cast = $derived(world ? (casts.of(world.name) ?? []) : []);
</script>

<h1 class="page-title" tabindex="-1" {@attach (title) => title.focus()}>{made.world.title} is {made.world.running ? 'open' : 'made'}</h1>
{#if made.notes.length > 0}
  <ul class="notes" aria-label="Notes">{#each made.notes as note}<li>{sentence(note)}</li>{/each}</ul>
{/if}
<div class="editor-row">
  {#if world}<a class="button primary" href={to.world(world.name)}>Go there</a>{/if}
  <a class="button" href={editorPath(made.world.name)}>Edit</a>
</div>

{#if world && cast.length > 0}
  <ul class="cast" aria-label="Cast">
    {#each cast.slice(0, SHOWN_MAX) as { name, slug } (slug)}
      <li>
        <Face {name} size="3rem" picture={() => casts.picture(world.name, name)} />
        <span class="name">{name}</span>
        <TalkButton {world} {slug} {name} />
      </li>
    {/each}
  </ul>
  {#if cast.length > SHOWN_MAX}<p><a href={to.people(world.name)}>Meet all {cast.length}</a></p>{/if}
  {#if world.model === null}<p class="editor-lead">They speak scripted lines until a language model is connected under <a href={to.server()}>Server</a>.</p>{/if}
{/if}

<style>
  .notes {
    padding: var(--s2) var(--s3);
    background: var(--panel);
    border-left: 3px solid var(--brass);
    font-size: var(--text-s);
    overflow-wrap: anywhere;
  }
  .cast {
    background: var(--panel);
    border: 1px solid var(--line);
    border-radius: var(--round-m);
  }
  .cast li {
    display: flex;
    align-items: center;
    gap: var(--s3);
    padding: var(--s3) var(--s4);
  }
  .cast li + li {
    border-top: 1px solid var(--line);
  }
  .name {
    flex: 1;
    font-weight: 500;
  }
</style>
