<script lang="ts">
  import { describe, type Message } from '../../lib/api/client';
  import { questions, type Inspected } from '../../lib/api/questions';
  import { fullTime, names } from '../../lib/format';
  import { searchWordsOf } from '../../lib/knows/words';
  import { legs } from '../../lib/conversations/legs';
  import { to } from '../../lib/route';
  import Emphasised from '../markdown/Emphasised.svelte';
  import Legs from './Legs.svelte';
  import Sheet from '../Sheet.svelte';

  interface Props {
    message: Message;
    /** Where it was said, if the view knows. */
    world?: string | undefined;
    onclose: () => void;
  }
  let { message, world, onclose }: Props = $props();

  let inspected = $state.raw<Inspected | null>(null);
  let failure = $state<string | null>(null);
  let copied = $state(false);

  $effect(() => {
    let left = false;
    inspected = null;
    failure = null;
    questions.inspect(message.id).then(
      (found) => !left && (inspected = found),
      (error) => !left && (failure = describe(error)),
    );
    return () => (left = true);
  });

  const words = $derived(searchWordsOf(message.text));
  const hop = $derived(legs(inspected?.hop ?? null));
  const facts = $derived([
    ['Said', fullTime(message.createdAt)],
    ['Order', `${message.order}${message.kind === 'aside' ? ' (of the asides)' : ''}`],
    ['Sentiment', message.sentiment.toFixed(2)],
    ['Inbox', inspected?.inbox ?? '–'],
    ['Trace', inspected?.traceId ?? '–'],
    ['Message', message.id],
  ] as const);

  async function copy(): Promise<void> {
    // Only a page on localhost or over TLS may use the clipboard.
    await navigator.clipboard?.writeText(location.origin + to.message(message.conversationId, message.id)).then(
      () => (copied = true),
      () => undefined,
    );
  }
</script>

<Sheet title="{message.from} to {message.kind === 'aside' ? 'the room' : names(message.to)}" about="What went over the bus" {onclose}>
  <div class="parts">
    <blockquote class="speech"><Emphasised text={message.text} /></blockquote>
    <p class="links">
      <a class="button small" href={to.message(message.conversationId, message.id)} onclick={onclose}>In its conversation</a>
      {#if world && words}<a class="button small" href={to.knows(world, words)} onclick={onclose}>Who knows this?</a>{/if}
      <button type="button" class="button small" onclick={copy}>{copied ? 'Copied' : 'Copy the link'}</button>
    </p>
    <dl>
      {#each facts as [name, value] (name)}
        <dt class="soft">{name}</dt>
        <dd class={{ code: name === 'Trace' || name === 'Message' || name === 'Inbox' }}>{value}</dd>
      {/each}
    </dl>
    {#if failure}
      <p class="soft">Its details can’t be loaded: {failure}</p>
    {:else if !inspected}
      <p class="soft">One moment …</p>
    {:else}
      {#if inspected.deliveries.length > 0}
        <section aria-labelledby="sent">
          <h3 id="sent">Sent to</h3>
          <ul class="sent">
            {#each inspected.deliveries.slice(0, 20) as delivery, i (i)}
              <li><span class="code">{delivery.inbox}</span><span class="soft">for {delivery.recipient}, key {delivery.routingKey}</span></li>
            {/each}
          </ul>
        </section>
      {/if}
      {#if hop.length > 0}
        <section aria-labelledby="hop"><h3 id="hop">The hop</h3><Legs {hop} /></section>
      {/if}
      <section aria-labelledby="envelope">
        <h3 id="envelope">The message as it was sent</h3>
        {#if inspected.envelope}
          <!-- svelte-ignore a11y_no_noninteractive_tabindex -->
          <pre class="code" tabindex="0">{JSON.stringify(inspected.envelope, null, 2)}</pre>
        {:else}
          <p class="soft">It was sent to nobody: it ended the conversation, or was an aside.</p>
        {/if}
      </section>
    {/if}
  </div>
</Sheet>

<style>
  .parts {
    display: grid;
    gap: var(--s5);
  }
  blockquote {
    margin: 0;
    font-size: var(--text-l);
    line-height: 1.35;
    white-space: pre-wrap;
  }
  .sent {
    font-size: var(--text-s);
  }
  .sent li {
    display: flex;
    flex-wrap: wrap;
    gap: 0 var(--s3);
  }
  .links {
    display: flex;
    flex-wrap: wrap;
    gap: var(--s2);
  }
  dl {
    display: grid;
    grid-template-columns: auto minmax(0, 1fr);
    gap: var(--s1) var(--s4);
    font-size: var(--text-s);
  }
  .code {
    font-family: var(--mono);
    font-size: 0.8125rem;
    overflow-wrap: anywhere;
  }
  h3 {
    font-size: var(--text-m);
    margin-bottom: var(--s2);
  }
  pre {
    margin: 0;
    padding: var(--s3);
    max-height: 28rem;
    overflow: auto;
    background: var(--panel-deep);
    border: 1px solid var(--line);
    white-space: pre-wrap;
  }
</style>
