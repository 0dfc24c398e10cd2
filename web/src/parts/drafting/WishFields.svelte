<script lang="ts">
  import type { WishEntry } from '../../lib/editor/wish.svelte';
  import Chips from '../editor/Chips.svelte';
  import FileButton from '../editor/FileButton.svelte';

  // The sentence or the story to draft from, and the choices that go with it.
  let { entry }: { entry: WishEntry } = $props();
</script>

<div class="editor-stack wish">
  <div>
    {#if entry.story}
      <Chips labels={[entry.story.name]} onremove={() => (entry.story = null)} />
    {:else}
      <label class="label" for="wish-text">What is it about?</label>
      <textarea id="wish-text" class="field" dir="auto" rows="3" placeholder="Three lighthouse keepers, one of whom is lying" bind:value={entry.text}></textarea>
    {/if}
    <div class="editor-row"><FileButton label="Choose a story" accept=".txt,.md,text/plain" take={entry.chooseStory} /></div>
    <p class="editor-hint">A story is a text file of up to about 50,000 characters, and fewer in other scripts than Latin.</p>
  </div>

  <div>
    <label class="editor-switch"><input type="checkbox" role="switch" bind:checked={entry.isMystery} />Make it a mystery that can be solved</label>
    {#if entry.isMystery}
      <label class="editor-switch"><input type="checkbox" role="switch" bind:checked={entry.hidesSolution} />Hide the solution, so that I can play</label>
    {/if}
  </div>

  <div class="editor-pair">
    <div>
      <label class="label" for="wish-characters">Characters</label>
      <input id="wish-characters" class="field" type="number" min={entry.isMystery ? 3 : 2} max="8" placeholder="As the text suggests" bind:value={entry.characters} />
    </div>
    <div>
      <label class="label" for="wish-language">Language</label>
      <input id="wish-language" class="field" autocomplete="off" placeholder="That of the text" bind:value={entry.language} />
    </div>
  </div>
</div>

<style>
  .wish {
    gap: var(--s3);
    margin-block: var(--s3);
  }
  textarea {
    display: block;
    field-sizing: content;
    min-height: 4.5rem;
    max-height: 16rem;
    margin-bottom: var(--s2);
  }
</style>
