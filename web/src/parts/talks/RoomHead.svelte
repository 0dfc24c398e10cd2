<script lang="ts">
  import ArrowLeft from '@lucide/svelte/icons/arrow-left';
  import type { Snippet } from 'svelte';
  import { listPlace } from '../../lib/characters/place';
  import { heading } from '../../lib/heading';
  import { to } from '../../lib/route';
  import { isStory, standing, type AnyTalk, type Company, charactersOf } from '../../lib/talks/company';
  import TalkFace from './TalkFace.svelte';

  /** `children` are the buttons for the whole talk. */
  let { talk, company, children }: { talk: AnyTalk; company: Company; children: Snippet } = $props();

  const back = $derived.by(() => {
    if (company.world?.mystery) return { address: to.world(company.world.name), label: 'Back to the scene' };
    const { left } = listPlace();
    return left && left.chosen === company.character?.id ? { address: left.address, label: 'Back to your characters' } : { address: to.talks(), label: 'Back to your talks' };
  });

  /**
   * The URL of the character's page, if the talk has exactly one character and the page is public.
   */
  const profile = $derived.by(() => {
    const { faces, world } = company;
    if ('others' in faces && faces.others.length !== 1) return null;
    const kind = 'others' in faces && faces.others[0]?.companion && faces.others[0].character;
    if (kind && world) return to.character(world.name, kind);

    const character = charactersOf(talk, company)[0]?.character;
    return character?.visibility === 'public' ? to.character(character.world, character.slug) : null;
  });
</script>

<div class="head">
  <a class="icon-button back" href={back.address} aria-label={back.label} title={back.label}><ArrowLeft size={20} aria-hidden="true" /></a>
  <svelte:element this={profile ? 'a' : 'span'} class="portrait" href={profile} aria-label={profile && `About ${company.name}`} title={profile && `About ${company.name}`}>
    <TalkFace of={company.faces} size="2.75rem" />
  </svelte:element>
  <div class="titles">
    <h1 id="talk-title" {@attach heading()} title={company.title}><bdi>{company.title}</bdi></h1>
    <div class="below">
      {#if isStory(talk, company)}<span class="story" title="What happens in this talk is fiction">Story</span>{/if}
      <p class="soft state {talk.state}" role="status">{standing(talk, company)}</p>
    </div>
  </div>
  {@render children()}
  <button type="button" class="button small skip" onclick={() => document.getElementById('words')?.focus()}>Skip to the text box</button>
</div>

<style>
  .head {
    position: relative;
    display: flex;
    align-items: center;
    gap: var(--s2);
    padding: var(--s2) clamp(var(--s2), 1.5vw, var(--s4));
    border-bottom: 1px solid var(--line);
    background: var(--wall-high);
  }
  .head > :global(:not(.titles)) {
    flex: none;
  }
  .portrait {
    display: flex;
    border-radius: 50%;
  }
  .titles {
    flex: 1;
    min-width: 0;
  }
  h1,
  .state:not(.lost) {
    overflow: hidden;
    text-overflow: ellipsis;
    white-space: nowrap;
  }
  h1 {
    font-size: var(--text-l);
    line-height: 1.25;
  }
  .below {
    display: flex;
    align-items: baseline;
    gap: var(--s2);
  }
  .story {
    flex: none;
    padding-inline: var(--s2);
    border: 1px solid var(--line-strong);
    border-radius: var(--round-m);
    font-size: var(--text-xs);
    line-height: 1.3;
  }
  .state {
    min-width: 0;
    font-size: var(--text-s);
    line-height: 1.3;
  }
  .state.lost {
    color: var(--velvet);
  }
  .skip {
    position: absolute;
    z-index: 1;
    top: calc(100% + var(--s2));
    left: var(--s2);
    background: var(--panel);
  }
  .skip:not(:focus) {
    clip-path: inset(50%);
    pointer-events: none;
  }
  /* On a wider screen, the site's menu stays in view. */
  @media (width > 46rem) {
    .back {
      display: none;
    }
  }
  @media (width <= 30rem) {
    .head {
      gap: 0;
    }
    .titles {
      margin-left: var(--s2);
    }
  }
  /*
   * With large text there is room for the name or the face, but not both. The icons don't scale, so
   * their buttons don't need to either.
   */
  @media (width < 20rem) {
    .portrait {
      display: none;
    }
    .head > :global(.icon-button) {
      width: 44px;
    }
  }
  /* Above an on-screen keyboard, leave the space to the text. */
  @media (height <= 20rem) {
    .head {
      display: none;
    }
  }
</style>
