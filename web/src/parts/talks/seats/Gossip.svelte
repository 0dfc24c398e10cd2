<script lang="ts">
  import { describeError } from '../../../lib/api/plain';
  import { clock } from '../../../lib/clock.svelte';
  import { moment } from '../../../lib/figures';
  import { fullTime } from '../../../lib/format';
  import { rooms, type RoomLine } from '../../../lib/talks/rooms';
  import Emphasised from '../../markdown/Emphasised.svelte';
  import Names from '../../Names.svelte';

  interface Props {
    /** The room's id. */
    room: string;
    /** The order of the room's latest line. When it changes, there may be new gossip. */
    latest: number;
    /** If set, only gossip about the line with this id is shown. */
    origin?: string;
  }
  let { room, latest, origin }: Props = $props();

  /** No frame reports gossip, so it is polled: at one interval while the room is talking, another while it is quiet. */
  const BUSY_MS = 2_000;
  const QUIET_MS = 15_000;

  let lines = $state.raw<readonly RoomLine[] | null>(null);
  let failure = $state<string | null>(null);

  $effect(() => {
    let asked = { latest: -1, atMs: 0 };
    const look = (): void => {
      if (document.hidden || (asked.latest === latest && Date.now() - asked.atMs < QUIET_MS)) return;
      asked = { latest, atMs: Date.now() };
      void load();
    };
    const [first, timer] = [setTimeout(look), setInterval(look, BUSY_MS)];
    return () => {
      clearTimeout(first);
      clearInterval(timer);
    };
  });

  async function load(): Promise<void> {
    try {
      lines = (await rooms.gossip(room)).filter((line) => origin === undefined || line.origin === origin).toReversed();
      failure = null;
    } catch (error) {
      failure = describeError(error);
    }
  }
</script>

{#if lines === null}
  <p class="soft">{failure ?? 'One moment …'}</p>
{:else if lines.length === 0}
  <p class="soft">{origin ? 'Not so far.' : 'Nobody has passed on what you said, so far. Whispers are never passed on.'}</p>
{:else}
  <!-- svelte-ignore a11y_no_noninteractive_tabindex -->
  <ol class="gossip" aria-label="What was passed on, the latest first" tabindex="0">
    {#each lines as line (line.id)}
      <li>
        <p>
          <b class="from">{line.from}</b> told <Names names={line.to} />
          <time class="soft figure" datetime={line.timestamp} title={fullTime(line.timestamp)}>{moment(line.timestamp, clock.now)}</time>
        </p>
        <p class="speech"><Emphasised text={line.content} /></p>
      </li>
    {/each}
  </ol>
{/if}

<style>
  p {
    font-size: var(--text-s);
  }
  .gossip {
    display: grid;
    gap: var(--s3);
    max-height: 22rem;
    overflow-y: auto;
    scrollbar-width: thin;
    scrollbar-color: var(--line-strong) transparent;
  }
  li {
    padding-left: var(--s3);
    border-left: 2px dotted var(--velvet);
  }
  b {
    font-weight: 600;
  }
  time {
    font-size: var(--text-xs);
  }
  .speech {
    font-size: var(--text-m);
    font-style: italic;
    line-height: 1.3;
  }
</style>
