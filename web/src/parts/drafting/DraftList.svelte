<script lang="ts">
  import { Answer } from '../../lib/api/answer.svelte';
  import { doneOf, drafts } from '../../lib/editor/drafting';
  import { draftPath } from '../../lib/editor/paths';

  // The drafts that are not finished, and those whose editor would give the solution away.
  const all = new Answer(() => drafts.list());
  const listed = $derived(all.value?.items.filter(({ state, hidesSolution }) => state !== 'done' || hidesSolution) ?? []);
</script>

{#if listed.length > 0}
  <ul aria-label="Drafts">
    {#each listed as draft (draft.name)}
      <li>
        <a href={draftPath(draft.name, draft.state !== 'done')}>The draft of {draft.title ?? draft.name}</a>
        {draft.state === 'done' ? 'is done.' : `${draft.state === 'running' ? 'is running' : 'has stopped'}: ${doneOf(draft)} of ${draft.parts.length} parts are done.`}
      </li>
    {/each}
  </ul>
{/if}

<style>
  ul {
    margin-top: var(--s2);
    padding: var(--s2) var(--s3);
    background: var(--panel);
    border-left: 3px solid var(--brass);
    font-size: var(--text-s);
    overflow-wrap: anywhere;
  }
  li {
    padding-block: var(--s1);
  }
  a {
    text-decoration: underline;
    text-underline-offset: 0.2em;
  }
</style>
