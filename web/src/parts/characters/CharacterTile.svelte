<script lang="ts">
  import EyeOff from '@lucide/svelte/icons/eye-off';
  import Pencil from '@lucide/svelte/icons/pencil';
  import { initials, tint } from '../../lib/avatars';
  import type { CharacterSummary } from '../../lib/characters/search.svelte';
  import { hasChat } from '../../lib/front';
  import { me } from '../../lib/me.svelte';
  import { to } from '../../lib/route';
  import { router } from '../../lib/router.svelte';
  import { latestTalkWith, talkWith } from '../../lib/talks/begin';
  import { gallery } from '../../lib/talks/gallery.svelte';
  import { pathOf } from '../../lib/talks/target';
  import { worlds } from '../../lib/worlds.svelte';
  import Avatar from '../companions/Avatar.svelte';
  import Confirm from '../Confirm.svelte';

  interface Props {
    character: CharacterSummary;
    /** Null unless several characters are being chosen. */
    isChosen: boolean | null;
    onchoose: () => void;
    onedit?: () => void;
    ontalk?: () => void;
  }
  let { character, isChosen, onchoose, onedit, ontalk }: Props = $props();

  const SHARED: Record<string, string> = { unlisted: 'Shared by link', public: 'Shared with everybody' };

  const { id, name, label, about, creator, tags, thumbnail, own, owner, world, slug, companion, visibility } = $derived(character);
  const home = $derived(worlds.named(world));
  /** The world in which a talk is begun, where that may need a guest's account or a table first. */
  const entered = $derived(own || (home && hasChat(home) && me.account) ? null : home);
  let isUnlisting = $state(false);
  let broken = $state<string | null>(null);

  /** Goes on with the latest talk, if there is one. */
  async function talk(event: MouseEvent): Promise<void> {
    if (event.metaKey || event.ctrlKey || event.shiftKey) return;
    event.preventDefault();
    ontalk?.();
    if (entered) await talkWith(entered, slug);
    else router.go(me.account ? await latestTalkWith(id).catch(() => to.chatWith(id)) : to.chatWith(id));
  }
</script>

<li class={{ chosen: isChosen }}>
  <div class="picture" style:background="var(--tint-{tint(label, 6)})" aria-hidden="true">
    {#if companion}<Avatar {world} character={slug} creature={companion} mood="neutral" size="5rem" />{:else if thumbnail && thumbnail !== broken}<img src={thumbnail} alt="" loading="lazy" onerror={() => (broken = thumbnail)} />{:else}{initials(name)}{/if}
  </div>
  <div class="text">
    {#if isChosen === null}
      <a id="character-{id}" class="name" href={entered ? pathOf({ world, with: slug }, world) : to.chatWith(id)} onclick={talk}>{label}</a>
    {:else}
      <label class="name"><input type="checkbox" checked={isChosen} onchange={onchoose} />{label}</label>
    {/if}
    {#if !own && !owner && home}<p class="one-line">{home.title}</p>{/if}
    {#if creator}<p class="soft one-line">by <bdi>{creator}</bdi></p>{/if}
    <p class="soft two-lines about" dir="auto">{about}</p>
    {#if tags.length > 0}<p class="tags one-line">{tags.join(' · ')}</p>{/if}
    {#if owner}<p class="one-line">Published by <bdi>{owner}</bdi></p>{/if}
    {#if own && SHARED[visibility]}<p>{SHARED[visibility]}</p>{/if}
  </div>
  {#if own && isChosen === null}
    <button type="button" aria-label="Edit {label}" title="Edit, download or delete" onclick={onedit}><Pencil size={16} aria-hidden="true" /></button>
  {:else if owner && isChosen === null}
    <button type="button" aria-label="Unlist {label}" title="Unlist" onclick={() => (isUnlisting = true)}><EyeOff size={16} aria-hidden="true" /></button>
  {/if}
  {#if isUnlisting}
    <Confirm
      title="Unlist {label}?"
      text="The character leaves all lists. It stays with {owner}, who can publish it again unless you suspend that account."
      verb="Unlist"
      drop={() => gallery().unlist(id, world)}
      onclose={() => (isUnlisting = false)}
    />
  {/if}
</li>

<style>
  li {
    position: relative;
    min-width: 0;
    overflow: hidden;
    background: var(--panel);
    border: 1px solid var(--line);
    border-radius: var(--round-m);
  }
  li:hover {
    border-color: var(--brass);
  }
  .chosen {
    outline: 3px solid var(--brass);
  }
  .picture {
    display: grid;
    place-items: center;
    aspect-ratio: 1;
    color: #14231d;
    font-size: 3rem;
  }
  img {
    width: 100%;
    aspect-ratio: 1;
    object-fit: cover;
    object-position: 50% 20%;
  }
  .text {
    display: grid;
    grid-template-columns: minmax(0, 1fr);
    gap: 2px;
    padding: var(--s2) var(--s3) var(--s3);
  }
  .name {
    font-weight: 500;
    line-height: 1.25;
    hyphens: auto;
    text-decoration: none;
    cursor: pointer;
  }
  .name::after {
    content: '';
    position: absolute;
    inset: 0;
  }
  p {
    font-size: var(--text-xs);
    line-height: 1.3;
  }
  .one-line {
    overflow: hidden;
    text-overflow: ellipsis;
    white-space: nowrap;
  }
  .tags {
    color: var(--brass);
  }
  button,
  input {
    position: absolute;
    z-index: 1;
    top: var(--s2);
    right: var(--s2);
  }
  input {
    width: 1.5rem;
    height: 1.5rem;
    margin: 0;
    accent-color: var(--brass);
  }
  button {
    display: grid;
    place-items: center;
    width: 2.25rem;
    height: 2.25rem;
    background: var(--panel);
    border: 1px solid var(--line-strong);
    border-radius: 50%;
  }
</style>
