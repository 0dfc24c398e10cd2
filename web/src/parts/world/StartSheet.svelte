<script lang="ts">
  import { ask, type Character, client, isPassing, type World } from '../../lib/api/client';
  import { describeError } from '../../lib/api/plain';
  import { lengthLimit } from '../../lib/length-limit';
  import { uuid } from '../../lib/uuid';
  import Choice from './Choice.svelte';
  import Sheet from '../Sheet.svelte';

  interface Props {
    world: World;
    cast: readonly Character[];
    onstarted: (conversation: string) => void;
    onclose: () => void;
  }
  let { world, cast, onstarted, onclose }: Props = $props();

  let from = $state('');
  let to = $state('');
  let topic = $state('');
  let message = $state('');
  let busy = $state(false);
  let failure = $state<string | null>(null);
  // The same request sent twice, by a double click or after a dropped connection, starts only one conversation.
  const key = uuid();
  let attempt = 0;

  async function start(event: SubmitEvent): Promise<void> {
    event.preventDefault();
    busy = true;
    failure = null;
    const given = (text: string): string | null => text.trim() || null;
    const body = { from: given(from), to: given(to), topic: given(topic), message: given(message) };
    try {
      const { conversationId } = await ask(
        client.POST('/api/worlds/{world}/conversations', {
          params: { path: { world: world.name }, header: { 'Idempotency-Key': `${key}-${attempt}` } },
          body,
        }),
      );
      onstarted(conversationId);
      onclose();
    } catch (error) {
      failure = describeError(error);
      // After a transient failure the conversation may have started anyway, so keep the same key.
      if (!isPassing(error)) attempt += 1;
    } finally {
      busy = false;
    }
  }
</script>

<Sheet title="Start a conversation" about="Anything you leave empty is chosen at random." {onclose}>
  <form onsubmit={start}>
    <Choice legend="Who begins" name="from" {cast} not={to} bind:chosen={from} />
    <Choice legend="With whom" name="to" {cast} not={from} bind:chosen={to} />
    <div>
      <label class="label" for="topic">About what</label>
      <input id="topic" class="field" {@attach lengthLimit(topic, 300)} autocomplete="off" placeholder="Anything" bind:value={topic} />
    </div>
    <div>
      <label class="label" for="message">What they say first</label>
      <textarea id="message" class="field speech" rows="3" {@attach lengthLimit(message, 2000)} placeholder="Leave it to them" bind:value={message}></textarea>
    </div>
    {#if failure}<p class="failure" role="alert">{failure}</p>{/if}
    {#if world.paused}<p class="soft">The world is paused: they will begin when it goes on.</p>{/if}
    <button type="submit" class="button primary" disabled={busy}>{busy ? 'Starting …' : 'Start'}</button>
  </form>
</Sheet>

<style>
  form {
    display: grid;
    gap: var(--s5);
  }
</style>
