<script lang="ts">
  import LifeBuoy from '@lucide/svelte/icons/life-buoy';
  import { casts } from '../../lib/casts.svelte';
  import { plainOf } from '../../lib/markdown/plain';
  import { ChatTalk } from '../../lib/talks/chat.svelte';
  import type { AnyTalk, Company } from '../../lib/talks/company';
  import { withoutModel } from '../../lib/talks/company';
  import { talkList } from '../../lib/talks/list.svelte';
  import { RoomTalk } from '../../lib/talks/room.svelte';
  import ConnectButton from '../model/ConnectButton.svelte';
  import Greeting from './Greeting.svelte';
  import NoModelNote from './NoModelNote.svelte';
  import StoryChoice from './StoryChoice.svelte';
  import TalkFace from './TalkFace.svelte';

  /** Shown before the first line: who the talk is with. */
  let { talk, company }: { talk: AnyTalk; company: Company } = $props();

  const { character, faces, world } = $derived(company);
  const slugs = $derived('others' in faces ? faces.others.map((member) => member.character) : [character?.slug]);
  const cast = $derived(world ? (casts.of(world.name) ?? []).filter(({ slug }) => slugs.includes(slug)) : []);
  const isForTwo = $derived(slugs.length === 1);
  /** For a card, a note of its own says so instead. */
  const isScripted = $derived(world?.model === null && withoutModel(talk, company).length === 0);
  const about = $derived((character ?? cast[0])?.about);
  const isCard = $derived(character !== null && (character.own || character.style === 'roleplay'));
  const asksForStory = $derived(talk instanceof ChatTalk && talk.isFresh && !talk.isOnlyPlayed && isCard && talkList().all.some((other) => other.kind === 'chat' && other.character === talk.character && other.id !== talk.session));
  const advice = $derived.by(() => {
    if (talk instanceof RoomTalk && talk.room?.joined_in) return 'They may pass on what you say aloud.';
    return isForTwo ? '' : 'Call somebody by name, and they answer.';
  });
</script>

<li class="introduction">
  <TalkFace of={faces} size="6rem" />
  {#if isForTwo && about}<p class="speech about">{plainOf(about)}</p>{/if}
  <p class="soft note">
    {isForTwo && (character || slugs[0]) ? `${company.name} is an AI character: no person writes their lines.` : 'No person writes the lines of those marked AI.'}
    {#if isScripted}Without a language model they follow a script, which answers the offered questions best.{/if}
    {#if world && !world.takesModel}This world is always scripted, even if a model is connected.{/if}
    {advice}
    {#if talk.details?.separate && !asksForStory}This talk is kept apart from your others.{:else if talk.details?.blank}This talk began without memories: nothing from other talks is recalled in it.{/if}
  </p>
  <p class="soft note"><span class="buoy"><LifeBuoy size={15} aria-hidden="true" /></span> <i>Crisis help</i> lists helplines, for real emergencies and hard times.</p>
  {#if asksForStory && talk instanceof ChatTalk}<StoryChoice {talk} name={company.name} />{/if}
  <NoModelNote {talk} {company} />
  {#if isScripted && world?.takesModel}<ConnectButton inline />{/if}
</li>
<Greeting {talk} {company} />

<style>
  .buoy :global(svg) {
    display: inline;
    vertical-align: -0.15em;
  }
  .introduction {
    display: grid;
    justify-items: center;
    gap: var(--s3);
    max-width: 34rem;
    margin: 0 auto var(--s3);
    text-align: center;
    text-wrap: pretty;
  }
  .about {
    font-size: 1.125rem;
    line-height: 1.4;
  }
  .note {
    font-size: var(--text-xs);
  }
</style>
