<script lang="ts">
  import { wholeDate } from '../../../lib/figures';
  import { fullTime } from '../../../lib/format';
  import { to } from '../../../lib/route';
  import { talkList } from '../../../lib/talks/list.svelte';
  import type { Entry } from '../../../lib/talks/notebook';
  import Emphasised from '../../markdown/Emphasised.svelte';

  interface Props {
    entry: Entry;
    /** The name of the character who remembers it, and their id if it is known. */
    name: string;
    character: string | null;
    /** Called when the link to its talk is followed. */
    onleave: () => void;
  }
  let { entry, name, character, onleave }: Props = $props();

  const origin = $derived(
    { you: 'You said', notebook: entry.talk_id === null ? 'You added' : 'You corrected', character: `${name} said`, other: `${entry.from} said` }[entry.source],
  );
  const listed = $derived(talkList().all.find(({ id }) => id === entry.talk_id));
  /** The list has every room, but only the latest chats. */
  const path = $derived(listed?.path ?? (entry.talk_id && character && talkList().hasOlder ? to.chatWith(character, entry.talk_id) : null));
</script>

<p class="speech" dir="auto"><Emphasised text={entry.text} /></p>
<p class="soft origin">
  {origin} · <time datetime={entry.at} title={fullTime(entry.at)}>{wholeDate(entry.at)}</time>
  {#if path}· <a href={path} title={listed?.title} onclick={onleave}>Open the talk</a>{/if}
</p>

<style>
  p {
    overflow-wrap: anywhere;
  }
  .speech {
    font-size: var(--text-m);
    white-space: pre-wrap;
  }
  .origin {
    font-size: var(--text-s);
  }
  a {
    text-decoration: underline;
  }
</style>
