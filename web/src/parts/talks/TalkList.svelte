<script lang="ts">
  import Pencil from '@lucide/svelte/icons/pencil';
  import Trash2 from '@lucide/svelte/icons/trash-2';
  import { describe } from '../../lib/api/client';
  import type { PastTalk } from '../../lib/chat/house.svelte';
  import { clock } from '../../lib/clock.svelte';
  import { ago, fullTime } from '../../lib/format';
  import { to } from '../../lib/route';
  import Face from '../Face.svelte';

  interface Props {
    talks: readonly PastTalk[];
    /** The one that is open. */
    current: string | null;
    more: boolean;
    onmore: () => void;
    onrename: (talk: PastTalk, title: string) => Promise<void>;
    ondelete: (talk: PastTalk) => void;
    onaccount: () => void;
    onsignout: () => void;
  }
  let { talks, current, more, onmore, onrename, ondelete, onaccount, onsignout }: Props = $props();

  /** As long as a title may be. */
  const TITLE_MAX = 120;
  /** The talk that is being given a title. */
  let naming = $state<string | null>(null);
  let title = $state('');
  let failure = $state<string | null>(null);

  function begin(talk: PastTalk): void {
    naming = talk.id;
    title = talk.title;
    failure = null;
  }

  async function rename(event: SubmitEvent, talk: PastTalk): Promise<void> {
    event.preventDefault();
    failure = null;
    try {
      await onrename(talk, title.trim());
      naming = null;
    } catch (error) {
      failure = describe(error);
    }
  }

  const focused = (field: HTMLInputElement): void => {
    field.focus();
    field.select();
  };
</script>

<aside class="talks" aria-labelledby="talks-title">
  <h2 id="talks-title">Your talks</h2>
  <div class="list">
    {#if talks.length === 0}
      <p class="soft none">None yet. A talk is kept here once you have said something.</p>
    {:else}
      <ul class="rows">
        {#each talks as talk (talk.id)}
          <li class:current={talk.id === current}>
            {#if naming === talk.id}
              <form class="naming" onsubmit={(event) => rename(event, talk)}>
                <label class="label" for="title-{talk.id}">What is it about?</label>
                <input
                  id="title-{talk.id}"
                  class="field"
                  required
                  maxlength={TITLE_MAX}
                  autocomplete="off"
                  bind:value={title}
                  use:focused
                  onkeydown={(event) => event.key === 'Escape' && (naming = null)}
                />
                {#if failure}<p class="failure" role="alert">{failure}</p>{/if}
                <div class="buttons">
                  <button type="submit" class="button small primary">Keep</button>
                  <button type="button" class="button small" onclick={() => (naming = null)}>Leave it</button>
                </div>
              </form>
            {:else}
              <a href={to.chatWith(talk.character, talk.id)} class="row" aria-current={talk.id === current ? 'true' : undefined}>
                <Face name={talk.name} size="2.25rem" />
                <span class="text">
                  <span class="first">
                    <span class="name">{talk.name}</span>
                    <time class="soft when figure" datetime={talk.at} title={fullTime(talk.at)}>{ago(talk.at, clock.now)}</time>
                  </span>
                  <span class="soft title">{talk.title || 'nothing said yet'}</span>
                </span>
              </a>
              <button type="button" class="icon-button" aria-label="Give the talk with {talk.name} another title" title="Another title" onclick={() => begin(talk)}>
                <Pencil size={16} aria-hidden="true" />
              </button>
              <button type="button" class="icon-button" aria-label="Delete the talk with {talk.name}" title="Delete this talk" onclick={() => ondelete(talk)}>
                <Trash2 size={16} aria-hidden="true" />
              </button>
            {/if}
          </li>
        {/each}
      </ul>
    {/if}
    {#if more}<button type="button" class="button small" onclick={onmore}>Older talks</button>{/if}
  </div>
  <div class="foot">
    <button type="button" class="out" onclick={onaccount}>Your account</button>
    <button type="button" class="out" onclick={onsignout}>Sign out</button>
  </div>
</aside>

<style>
  .talks {
    display: grid;
    grid-template: auto minmax(0, 1fr) auto / minmax(0, 1fr);
    min-height: 0;
    background: var(--panel);
    border-right: 1px solid var(--line);
  }
  h2 {
    padding: var(--s4) var(--s4) var(--s2);
    font-size: var(--text-m);
  }
  .list {
    position: relative;
    overflow-y: auto;
    scrollbar-width: thin;
    scrollbar-color: var(--line-strong) transparent;
    padding-inline: var(--s2);
  }
  .none {
    padding-inline: var(--s2);
    font-size: var(--text-s);
  }
  li {
    display: flex;
    align-items: center;
    border-radius: var(--round-s);
  }
  li.current {
    background: color-mix(in srgb, var(--brass) 16%, transparent);
  }
  .row {
    flex: 1;
    display: grid;
    grid-template-columns: auto minmax(0, 1fr);
    gap: var(--s3);
    align-items: center;
    min-width: 0;
    padding: var(--s2);
    text-decoration: none;
  }
  .row:hover .name {
    text-decoration: underline;
  }
  .text {
    display: grid;
    min-width: 0;
  }
  .first {
    display: flex;
    align-items: baseline;
    justify-content: space-between;
    gap: var(--s2);
    min-width: 0;
  }
  .name {
    font-weight: 500;
    line-height: 1.25;
  }
  .title {
    font-size: var(--text-s);
    line-height: 1.25;
  }
  .name,
  .title {
    overflow: hidden;
    text-overflow: ellipsis;
    white-space: nowrap;
  }
  .when {
    flex: none;
    font-size: var(--text-xs);
  }
  .naming {
    flex: 1;
    display: grid;
    gap: var(--s2);
    min-width: 0;
    padding: var(--s2);
  }
  .naming .label {
    margin: 0;
  }
  .buttons {
    display: flex;
    gap: var(--s2);
  }
  .failure {
    font-size: var(--text-s);
    color: var(--velvet);
  }
  .foot {
    display: flex;
    justify-content: space-between;
    padding: var(--s2) var(--s4) var(--s3);
  }
  .out {
    min-height: 2rem;
    font-size: var(--text-s);
    color: var(--ink-soft);
    text-decoration: underline;
    text-decoration-color: var(--line-strong);
    text-underline-offset: 0.2em;
  }
</style>
