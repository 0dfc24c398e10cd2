<script lang="ts">
  import { sentence, type TakenName } from '../../lib/editor/requests';
  import ConfirmButton from '../ConfirmButton.svelte';
  import Sheet from '../Sheet.svelte';

  // Asks whether an upload takes the place of the world whose name it has, and says what is waiting there.

  interface Props {
    taken: TakenName;
    onchoose: (choice: 'replace' | 'beside') => void;
    onclose: () => void;
  }
  let { taken, onchoose, onclose }: Props = $props();

  const about = $derived(
    taken.same ? 'The file is a version of that very world.' : 'Nothing in the file shows that it is the same world. It may only have the same name.',
  );
</script>

<Sheet title="This server {taken.present ? 'has' : 'had'} a world called {taken.name}" {about} {onclose}>
  <div class="editor-stack">
    <p>Stored for it: {taken.waiting}.</p>
    {#if taken.obstacle}
      <p>It can’t be replaced with this file. {sentence(taken.obstacle)}</p>
    {:else}
      <p>
        If the file {taken.present ? 'replaces it' : 'takes its place'}, it gets all that is stored.
        {taken.present ? 'The present text stays under Earlier versions.' : ''} As a new world it gets a number, and none of it.
      </p>
      {#if taken.consequences.length > 0}
        <ul aria-label="Consequences">{#each taken.consequences as consequence}<li>{sentence(consequence)}</li>{/each}</ul>
      {/if}
    {/if}
    <div class="editor-row">
      {#if !taken.obstacle}
        {const verb = $derived(taken.present ? 'Replace it' : 'Take its place')}
        <ConfirmButton
          class={['button', { primary: taken.same }]}
          question={{ title: `Put the file in place of ${taken.name}?`, text: `It gets what is stored for that world: ${taken.waiting}.`, verb }}
          drop={() => onchoose('replace')}>{verb}</ConfirmButton>
      {/if}
      <button type="button" class={['button', { primary: !taken.same }]} onclick={() => onchoose('beside')}>Add as a new world</button>
    </div>
  </div>
</Sheet>

<style>
  ul {
    display: grid;
    gap: var(--s3);
    list-style: none;
  }
  li {
    padding: var(--s2) var(--s3);
    border-left: 3px solid var(--brass);
    overflow-wrap: anywhere;
  }
</style>
