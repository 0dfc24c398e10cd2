<script lang="ts">
  import LifeBuoy from '@lucide/svelte/icons/life-buoy';
  import { casts } from '../../lib/casts.svelte';
  import { plainOf } from '../../lib/markdown/plain';
  import type { AnyTalk, Company } from '../../lib/talks/company';
  import { withoutModel } from '../../lib/talks/company';
  import { RoomTalk } from '../../lib/talks/room.svelte';
  import ConnectButton from '../model/ConnectButton.svelte';
  import Greeting from './Greeting.svelte';
  import TalkFace from './TalkFace.svelte';

  /** Shown before the first line: who the talk is with and, until the user has spoken, a way to start. */
  let { talk, company, onsay }: { talk: AnyTalk; company: Company; onsay: (text: string) => void } = $props();

  const OPENERS_MAX = 2;

  const { character, faces, world } = $derived(company);
  const slugs = $derived('others' in faces ? faces.others.map((member) => member.character) : [character?.slug]);
  const cast = $derived(world ? (casts.of(world.name) ?? []).filter(({ slug }) => slugs.includes(slug)) : []);
  const isForTwo = $derived(slugs.length === 1);
  /** For a card, a note above the text box says so instead. */
  const isScripted = $derived(world?.model === null && withoutModel(talk, company).length === 0);
  const about = $derived((character ?? cast[0])?.about);
  const likes = $derived([...new Set(character?.likes ?? cast.flatMap((one) => (isForTwo ? one.likes : one.likes.slice(0, 1))))]);
  /** Small talk would not fit it. */
  const hasOpeningScene = $derived(Boolean(character?.story && character.style === 'roleplay' && character.greeting));
  const openers = $derived([isForTwo ? 'Hello! How was your day?' : 'Hello, everybody!', ...likes.slice(0, OPENERS_MAX).map((like) => `Tell me about ${like}.`)]);
  const advice = $derived.by(() => {
    if (talk instanceof RoomTalk && talk.room?.joined_in) return 'They may pass on what you say aloud.';
    return isForTwo ? '' : 'Call somebody by name, and they answer.';
  });

  function begin(opener: string): void {
    document.getElementById('words')?.focus({ preventScroll: true });
    onsay(opener);
  }
</script>

<li class="introduction">
  <TalkFace of={faces} size="6rem" />
  {#if isForTwo && about}<p class="speech about">{plainOf(about)}</p>{/if}
  <p class="soft note">
    {isForTwo && (character || slugs[0]) ? `${company.name} is an AI character: no person writes their lines.` : 'No person writes the lines of those marked AI.'}
    {#if isScripted && !world?.mystery}Here they are scripted, without a language model: expect good manners, not real answers.{/if}
    {#if world && !world.takesModel}This world is always scripted, even if a model is connected.{/if}
    {advice}
    {#if talk.details?.blank}This talk began without memories: nothing from other talks is recalled in it.{/if}
  </p>
  <p class="soft note"><span class="buoy"><LifeBuoy size={15} aria-hidden="true" /></span> <i>Crisis help</i> lists helplines, for real emergencies and hard times.</p>
  {#if isScripted && world?.takesModel}<ConnectButton />{/if}
</li>
<Greeting {talk} {company} />
{#if talk.isFresh && talk.state !== 'ended' && !world?.mystery && !hasOpeningScene}
  <li class="openers">
    {#each openers as opener (opener)}<button type="button" class="button small" onclick={() => begin(opener)}>{opener}</button>{/each}
  </li>
{/if}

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
  .openers {
    display: flex;
    flex-wrap: wrap;
    justify-content: center;
    gap: var(--s2);
  }
  .button {
    border-radius: var(--round-full);
    background: var(--panel);
    white-space: normal;
    overflow-wrap: anywhere;
  }
</style>
