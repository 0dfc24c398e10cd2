<script lang="ts">
  import Plus from '@lucide/svelte/icons/plus';
  import { untrack } from 'svelte';
  import type { Message } from '../lib/api/client';
  import { perSecond, plural } from '../lib/format';
  import { firstOf } from '../lib/front';
  import { heading } from '../lib/heading';
  import { LiveWorld } from '../lib/world/world.svelte';
  import { feed } from '../lib/live/feed.svelte';
  import { offerPictures, picturesOf } from '../lib/pictures';
  import { router } from '../lib/router.svelte';
  import { to } from '../lib/route';
  import { worlds } from '../lib/worlds.svelte';
  import Notice from '../parts/Notice.svelte';
  import Pace from '../parts/world/Pace.svelte';
  import PauseButton from '../parts/world/PauseButton.svelte';
  import Stage from '../parts/table/TableStage.svelte';
  import Tables from '../parts/world/Tables.svelte';
  import Transcript from '../parts/world/Transcript.svelte';
  import WorldChoice from '../parts/WorldChoice.svelte';

  type Opened =
    | { what: 'start' }
    | { what: 'character'; name: string }
    | { what: 'message'; message: Message };

  let house = $state.raw<LiveWorld | null>(null);
  let opened = $state.raw<Opened | null>(null);
  let failure = $state<string | null>(null);
  let rate = $state(0);

  const wanted = $derived(router.route.view === 'world' ? router.route.world : null);
  const name = $derived(worlds.all && (wanted ?? firstOf(worlds.all)?.name ?? null));
  const world = $derived(house?.world ?? null);

  const cards = $derived(picturesOf(house?.name ?? '', house?.cast ?? []));
  offerPictures((name) => cards.get(name) ?? null);

  const voice = $derived(!world ? '' : world.model ? `Spoken by ${world.model}` : 'Scripted voices, no language model');
  const voiceTitle = $derived(
    world?.model
      ? 'A language model speaks here. Lines that a scripted stand-in spoke in its place are marked.'
      : 'Lines come from the world’s own dialects. Start the server with a language model, and it speaks instead.',
  );

  $effect(() => {
    if (name === null) return;
    const entered = new LiveWorld(name);
    house = entered;
    opened = null;
    return () => entered.leave();
  });
  $effect(() => {
    if (feed.gaps > 0) untrack(() => void house?.load());
  });
  $effect(() => {
    document.title = world ? `${world.title} · Parlor` : 'Parlor';
  });
  $effect(() => {
    const timer = setInterval(() => (rate = feed.messages.rate(Date.now())), 1_000);
    return () => clearInterval(timer);
  });
  // While the server is away the page asks again by itself.
  $effect(() => {
    const asked = house;
    if (asked === null || asked.error === null || asked.refused) return;
    const timer = setInterval(() => void asked.load(), 3_000);
    return () => clearInterval(timer);
  });
</script>

{#if house?.error && !house.ready}
  <Notice level={1} urgent title="This world can’t be shown" text={house.error} action="Try again" onaction={() => house?.load()} />
{:else}
  <div class="house">
    <div class="head">
      <div class="title">
        <WorldChoice {name} />
        <h1 use:heading={house?.name} class="two-lines" title={world?.title}>{world?.title ?? 'Parlor'}</h1>
        <p class="soft about two-lines" title={world?.about}>{world?.about ?? ''}</p>
        <p class="voice soft" title={voiceTitle}>{voice}</p>
        <p class="links soft">
          {#if world}
            {#if world.mechanics.includes('travel')}<a href={to.map(world.name)}>The map</a>{/if}
            {#if world.mechanics.includes('bots')}<a href={to.bots(world.name)}>Who is there</a>{/if}
            {#if world.mechanics.includes('feed')}<a href={to.feed(world.name)}>What they post</a>{/if}
            <a href={to.knows(world.name)}>Who knows it</a>
            <a href={to.bonds(world.name)}>Bonds</a>
          {/if}
        </p>
      </div>
      <div class="controls">
        <!-- Their room is kept: who may operate the world is known only after the page is there. -->
        <div class="operating" class:others={world && !world.mayOperate}>
          <PauseButton {world} onworld={(changed) => house && (house.world = changed)} onfailure={(text) => (failure = text)} />
          <Pace {world} onfailure={(text) => (failure = text)} />
        </div>
        <button
          type="button"
          class="button primary"
          disabled={!house?.ready}
          onclick={() => (opened = { what: 'start' })}
        >
          <Plus size={18} aria-hidden="true" /> Start a conversation
        </button>
      </div>
      <p class="failure" role="alert">{failure ?? ''}</p>
    </div>

    <div class="floor">
      {#if house}
        {#key house}
          <Stage
            {house}
            oncharacter={(name) => (opened = { what: 'character', name })}
            onmessage={(message) => (opened = { what: 'message', message })}
            onstart={() => (opened = { what: 'start' })}
          />
        {/key}
      {/if}
    </div>

    <aside class="beside" aria-label="What is said">
      {#if house}
        <Tables {house} />
        {#key house}
          <Transcript
            lines={house.lines}
            ready={house.ready}
            heard={house.heard}
            onmessage={(message) => (opened = { what: 'message', message })}
          />
        {/key}
        <p class="rate figure soft">
          {plural(house.heard, 'message')} since you came in · {perSecond(rate)} a second
        </p>
      {/if}
    </aside>
  </div>
{/if}

{#if opened && house}
  {@const close = () => (opened = null)}
  {#if opened.what === 'start'}
    {#await import('../parts/world/StartSheet.svelte') then { default: StartSheet }}
      <StartSheet {house} onclose={close} />
    {/await}
  {:else if opened.what === 'character'}
    {@const { name } = opened}
    {#await import('../parts/character/CharacterSheet.svelte') then { default: CharacterSheet }}
      <CharacterSheet {house} {name} onclose={close} onmessage={(message) => (opened = { what: 'message', message })} />
    {/await}
  {:else}
    {@const { message } = opened}
    {#await import('../parts/conversations/PacketSheet.svelte') then { default: PacketSheet }}
      <PacketSheet {message} world={house.name} onclose={close} />
    {/await}
  {/if}
{/if}

<style>
  .house {
    display: grid;
    grid-template: auto minmax(0, 1fr) / minmax(0, 1fr) clamp(20rem, 27vw, 34rem);
    grid-template-areas: 'head beside' 'floor beside';
    height: var(--free);
    min-height: 32rem;
  }
  .head {
    grid-area: head;
    display: flex;
    flex-wrap: wrap;
    align-items: end;
    justify-content: space-between;
    gap: var(--s3) var(--s5);
    padding: var(--s4) clamp(var(--s3), 2vw, var(--s6));
  }
  .title {
    min-width: min(100%, 16rem);
    flex: 1 1 18rem;
  }
  h1 {
    font-size: var(--text-xxl);
    font-weight: 400;
    letter-spacing: -0.015em;
    min-height: 1.15em;
  }
  .about {
    overflow-wrap: anywhere;
    min-height: 1.45em;
    text-wrap: pretty;
  }
  .voice {
    min-height: 1.45em;
    margin-top: var(--s1);
    font-size: var(--text-xs);
    overflow-wrap: anywhere;
  }
  .links {
    display: flex;
    flex-wrap: wrap;
    gap: 0 var(--s3);
    min-height: 1.5rem;
    font-size: var(--text-xs);
    line-height: 1.5rem;
  }
  .controls {
    display: flex;
    flex-wrap: wrap;
    gap: var(--s2);
  }
  .operating {
    display: contents;
  }
  .others {
    visibility: hidden;
  }
  .failure {
    flex-basis: 100%;
    color: var(--velvet);
  }
  .failure:empty {
    display: none;
  }
  .floor {
    grid-area: floor;
    min-height: 0;
  }
  .beside {
    grid-area: beside;
    display: grid;
    grid-template: auto minmax(0, 1fr) auto / minmax(0, 1fr);
    min-height: 0;
    background: var(--panel);
    border-left: 1px solid var(--line);
  }
  .rate {
    padding: var(--s2) var(--s4);
    border-top: 1px solid var(--line);
    font-size: var(--text-xs);
  }
  @media (max-width: 60rem) {
    .house {
      grid-template: auto minmax(20rem, 56svh) auto / minmax(0, 1fr);
      grid-template-areas: 'head' 'floor' 'beside';
      height: auto;
    }
    .beside {
      grid-template: auto 30rem auto / minmax(0, 1fr);
      border-left: 0;
      border-top: 1px solid var(--line);
    }
    .controls {
      width: 100%;
    }
    .others {
      display: none;
    }
  }
  @media (max-width: 46rem) {
    .head {
      padding-block: var(--s3);
    }
    .controls :global(.primary) {
      flex: 1 1 100%;
    }
  }
</style>
