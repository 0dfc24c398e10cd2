<script lang="ts">
  import { Answer } from '../../lib/api/answer.svelte';
  import { ask, client } from '../../lib/api/client';
  import { describeError } from '../../lib/api/plain';
  import { count, plural } from '../../lib/format';
  import { ChatTalk } from '../../lib/talks/chat.svelte';
  import { type AnyTalk, idOf } from '../../lib/talks/company';
  import Fold from '../Fold.svelte';
  import Sheet from '../Sheet.svelte';

  /** `line` is the id of an answer. */
  let { talk, line, onclose }: { talk: AnyTalk; line: string; onclose: () => void } = $props();

  const prompt = new Answer(() => {
    const params = { path: { id: idOf(talk) ?? '', line } };
    const path = talk instanceof ChatTalk ? '/me/sessions/{id}/messages/{line}/prompt' : '/me/rooms/{id}/messages/{line}/prompt';
    return ask(client.GET(path, { params }));
  });

  let summary = $derived(prompt.value?.summary ?? '');
  /** An unchanged summary is not sent, because a newer one may have been written meanwhile. */
  let savedSummary = $derived(prompt.value?.summary);
  let outcome = $state('');

  async function correct(event: SubmitEvent): Promise<void> {
    event.preventDefault();
    const params = { path: { id: idOf(talk) ?? '', line } };
    const path = talk instanceof ChatTalk ? '/me/sessions/{id}/messages/{line}/summary' : '/me/rooms/{id}/messages/{line}/summary';
    try {
      const text = summary;
      if (text !== savedSummary) await ask(client.PUT(path, { params, body: { text } }));
      savedSummary = text;
      outcome = 'Saved. The story goes on from your summary.';
    } catch (error) {
      outcome = describeError(error);
    }
  }
</script>

<Sheet title="The prompt behind this answer" about="What a language model reads before it answers" {onclose}>
  {#if prompt.failure}
    <p role="alert">{prompt.failure}</p>
  {:else if prompt.value}
    {const { explanation, tokens, tokens_max, parts } = $derived(prompt.value)}
    <p>{explanation}</p>
    {#if tokens !== null && tokens_max !== null}
      <p class="size">It has about {count(tokens)} tokens, and room for {count(tokens_max)}. That includes a few tokens between the parts and turns.</p>
    {/if}
    {#each parts as part (part.name)}
      <Fold title={part.name} aside={[plural(part.tokens, 'token'), part.shortened && 'shortened to fit', part.withheld && 'not shown'].filter(Boolean).join(', ')}>
        {#if part.withheld}<p class="soft">{part.withheld}</p>{:else}<p class="text" dir="auto">{part.text || 'None of it fitted.'}</p>{/if}
      </Fold>
    {/each}
    {#if prompt.value.summary !== undefined && !talk.isOnlyPlayed}
      <Fold title="Correct the story so far">
        <form onsubmit={correct}>
          <textarea class="field" dir="auto" rows="10" required aria-label="The story so far" bind:value={summary}></textarea>
          <p class="soft">If you later rewrite or delete a line that it covers, the summary is written anew, without your corrections.</p>
          <button type="submit" class="button">Save</button>
          <p class="soft" role="status">{outcome}</p>
        </form>
      </Fold>
    {/if}
  {:else}
    <p class="soft" role="status">One moment …</p>
  {/if}
</Sheet>

<style>
  .size {
    margin-block: var(--s3);
    font-weight: 500;
  }
  form {
    display: grid;
    justify-items: start;
    gap: var(--s2);
  }
  textarea {
    padding-block: var(--s2);
  }
  .text {
    font-size: var(--text-s);
    white-space: pre-wrap;
    overflow-wrap: anywhere;
  }
</style>
