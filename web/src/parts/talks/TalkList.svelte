<script lang="ts">
  import { clock } from '../../lib/clock.svelte';
  import { moment } from '../../lib/figures';
  import { ago, fullTime } from '../../lib/format';
  import type { ListedTalk } from '../../lib/talks/list.svelte';
  import { plainOf, withoutMarkdown } from '../../lib/markdown/plain';
  import TalkFace from './TalkFace.svelte';

  /** `current` is the id of the one that is open. */
  let { talks, current = null }: { talks: readonly ListedTalk[]; current?: string | null } = $props();

  const latestOf = ({ last }: ListedTalk): string => (last ? plainOf(last.content) : 'Nothing was said yet');

  /** The talk's title. It is empty if it would only repeat the members' names or the latest line. */
  function titleOf(talk: ListedTalk): string {
    const title = withoutMarkdown(talk.title);
    const isNames = talk.kind === 'room' && talk.others.some(({ name }) => talk.title.split(', ').includes(name));
    return isNames || title === latestOf(talk) ? '' : title;
  }

  const lookOf = (talk: ListedTalk): string => `${talk.name}\n${titleOf(talk) || latestOf(talk)}`;
  const looks = $derived(talks.map(lookOf));
  /**
   * A branch has the same name and subject as its source, so only their start times tell them
   * apart.
   */
  const hasTwin = (talk: ListedTalk): boolean => looks.indexOf(lookOf(talk)) !== looks.lastIndexOf(lookOf(talk));
</script>

<ul class="rows">
  {#each talks as talk (talk.id)}
    <li>
      <a href={talk.path} aria-current={talk.id === current ? 'true' : undefined}>
        <TalkFace of={talk} size="2.75rem" />
        <span class="text">
          <span class="first">
            <span class="name two-lines">{talk.name}</span>
            <time class="soft figure" datetime={talk.at} title={fullTime(talk.at)}>{ago(talk.at, Math.max(clock.now, Date.parse(talk.at)))}</time>
          </span>
          {#if titleOf(talk)}<span class="title" dir="auto">{titleOf(talk)}</span>{/if}
          <span class="soft title" dir="auto">{latestOf(talk)}</span>
          {#if talk.isClosed}<span class="soft title">Its world is closed</span>{/if}
          {#if hasTwin(talk)}<time class="soft begun" datetime={talk.begunAt}>Begun {moment(talk.begunAt, clock.now)}</time>{/if}
        </span>
      </a>
    </li>
  {/each}
</ul>

<style>
  a {
    display: grid;
    grid-template-columns: auto minmax(0, 1fr);
    gap: var(--s3);
    align-items: center;
    padding: var(--s2);
    border-radius: var(--round-m);
    line-height: 1.25;
    text-decoration: none;
  }
  a:hover {
    background: color-mix(in srgb, var(--ink) 6%, transparent);
  }
  a[aria-current] {
    background: color-mix(in srgb, var(--brass) 14%, transparent);
  }
  a:focus-visible {
    outline-offset: -2px;
  }
  .name {
    font-weight: 500;
  }
  .first {
    display: flex;
    align-items: baseline;
    justify-content: space-between;
    gap: var(--s2);
  }
  .title {
    display: block;
    overflow: hidden;
    font-size: var(--text-s);
    text-overflow: ellipsis;
    white-space: nowrap;
  }
  time {
    flex: none;
    font-size: var(--text-xs);
  }
</style>
