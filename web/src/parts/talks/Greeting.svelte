<script lang="ts">
  import { describeError } from '../../lib/api/plain';
  import { withLiteralNames } from '../../lib/markdown/entities';
  import { me } from '../../lib/me.svelte';
  import { type AnyTalk, type Company, greetingsOf } from '../../lib/talks/company';
  import { personas } from '../../lib/you/personas.svelte';
  import Line from './Line.svelte';
  import TalkFace from './TalkFace.svelte';
  import Versions from './Versions.svelte';

  /**
   * The greeting that opens a talk. Until something is said, the owner may choose among the card's
   * greetings.
   */
  let { talk, company }: { talk: AnyTalk; company: Company } = $props();

  let isBusy = $state(false);

  const { faces } = $derived(company);
  const greeter = $derived('others' in faces ? faces.others.find(({ role }) => role === 'ai') : undefined);
  const others = $derived('others' in faces ? faces.others.map(({ name }) => name) : []);
  const greeting = $derived(talk.details ? talk.details.greeting : company.character?.greeting);
  const text = $derived(withLiteralNames(greeting ?? '', [me.account?.name, personas().in(talk.details)?.name, ...others]));
  const mayChoose = $derived(talk.isOwner && talk.isFresh && talk.state !== 'ended');
  /** A card without a first message opens with silence, which can be chosen too. */
  const numbers = $derived(mayChoose ? [...new Set([0, ...greetingsOf(talk, company).map(({ number }) => number)])] : []);
  const chosen = $derived(Math.max(0, numbers.indexOf(talk.details?.greeting_number ?? 0)));

  async function choose(at: number): Promise<void> {
    const open = talk;
    isBusy = true;
    open.failure = null;
    try {
      await open.change({ greeting: numbers[at] ?? 0 });
    } catch (error) {
      open.failure = describeError(error);
    } finally {
      isBusy = false;
    }
  }
</script>

{#if text}
  <Line by="ai" name={greeter?.name ?? company.name} isMixed={'others' in faces && faces.others.length > 1} {text}>
    {#snippet face()}<TalkFace of={greeter ? { ...faces, others: [greeter] } : faces} size="2.25rem" />{/snippet}
  </Line>
{/if}
{#if numbers.length > 1}
  <li class="soft">Greeting <Versions of="greeting" count={numbers.length} {chosen} isHeld={isBusy} onchoose={choose} /></li>
{/if}

<style>
  li {
    display: flex;
    align-items: center;
    margin: calc(-1 * var(--s2)) 0 0 calc(2.25rem + var(--s3));
    font-size: var(--text-xs);
  }
</style>
