<script lang="ts">
  import { describe, type World } from '../lib/api/client';
  import { bundled } from '../lib/bundled.svelte';
  import { casts } from '../lib/casts.svelte';
  import { plural } from '../lib/format';
  import { isWatched } from '../lib/front';
  import { heading } from '../lib/heading';
  import { to } from '../lib/route';
  import { setPageTitle } from '../lib/title.svelte';
  import ConfirmButton from '../parts/ConfirmButton.svelte';
  import EditLink from '../parts/editor/EditLink.svelte';
  import Help from '../parts/Help.svelte';
  import ConnectButton from '../parts/model/ConnectButton.svelte';
  import Pace from '../parts/world/Pace.svelte';
  import PauseButton from '../parts/world/PauseButton.svelte';

  let { world }: { world: World } = $props();

  /** Describes each mechanic as a visitor experiences it. */
  const CUSTOMS: Record<string, string> = {
    grudges: 'An insult is remembered until one of the two apologises.',
    gossip: 'What one hears may be passed on behind somebody’s back.',
    aside: 'Somebody comments from the side, and nobody answers.',
    travel: 'They move between places in small groups, and something happens wherever they meet.',
    bots: 'Bots come in, find somebody to talk to, and leave again.',
    feed: 'They post for all to read, and reply to, like and pass on what others post.',
    group: 'People keep creatures here, their companions, who talk while the owner is away. They make friends, fall out and may run off.',
  };

  const cast = $derived(casts.of(world.name));
  const customs = $derived(world.mechanics.flatMap((mechanic) => CUSTOMS[mechanic] ?? []));
  let failure = $state<string | null>(null);

  setPageTitle(() => ['About', world.title]);
</script>

<div class="page">
  <div class="top">
    <h1 {@attach heading()}>About {world.title}</h1>
    {#if world.mayOperateServer}
      <div class="controls">
        <EditLink world={world.name} />
        {#if world.opened}
          <ConfirmButton
            class="button"
            question={{ title: `Close ${world.title}?`, text: 'Nobody can watch it or talk in it until you open it again. Nothing is deleted.', verb: 'Close it', describeFailure: describe }}
            drop={() => bundled.close(world.name)}>Close this world</ConfirmButton>
        {/if}
      </div>
    {/if}
  </div>
  <p class="speech lead">{world.about}</p>

  <h2>What you can do</h2>
  <ul>
    {#if isWatched(world)}<li><a href={to.world(world.name)}>Watch</a> what happens now, or <a href={to.past(world.name)}>read what happened before</a>.</li>{/if}
    <li><a href={to.people(world.name)}>Meet {cast?.length ? `its ${plural(cast.length, 'character')}` : 'its characters'}</a>{world.talk ? ', and talk with any of them' : ''}.</li>
    {#if world.stage === 'nest'}<li><a href={to.world(world.name)}>Choose a companion</a> of your own.</li>{/if}
    {#if world.rooms && isWatched(world)}<li>Join in where they talk: they answer you, and may tell others what you said.</li>{/if}
    {#if world.talk}<li>{world.guests ? 'Your first ten lines need no account. With one, your talks are kept.' : 'To talk, you sign in first.'}</li>{/if}
  </ul>

  {#if customs.length > 0}
    <h2>What goes on here</h2>
    <ul>{#each customs as custom (custom)}<li>{custom}</li>{/each}</ul>
  {/if}

  <h2>Who writes their lines</h2>
  <p>
    Nobody here is a person.
    {#if world.model}
      A language model speaks for them ({world.model}). Lines that it fails to write are scripted.
      {#if world.ownLife?.usesModel === false}What they say and do among themselves is also scripted.{/if}
      {#if world.ownLife?.partlyScripted}Some of them speak from a script.{/if}
      {#if world.ownLife?.scriptedWhenWatched}Conversations that start because you are watching are also scripted.{/if}
    {:else}
      Their lines are put together from a script, without a language model: they stay in character, but understand little.
    {/if}
  </p>
  {#if world.takesModel}<div class="model"><ConnectButton hasModel={world.model !== null} /></div>{/if}

  <h2>Help</h2>
  <Help />

  {#if world.mayOperate}
    <section aria-labelledby="running">
      <h2 id="running">Operator controls</h2>
      <div class="controls">
        <Pace {world} onfailure={(text) => (failure = text)} />
        <span class="pause">{world.paused ? 'Paused' : 'Running'} <PauseButton {world} isHeld={false} onfailure={(text) => (failure = text)} /></span>
        <a class="button" href={to.ops()}>Operations</a>
      </div>
    </section>
  {/if}
  <p class="failure" role="alert">{failure ?? ''}</p>
</div>

<style>
  .page {
    max-width: 46rem;
  }
  .top {
    display: flex;
    align-items: center;
    justify-content: space-between;
    gap: var(--s3);
  }
  h1 {
    font-size: var(--text-xl);
    font-weight: 400;
  }
  .lead {
    padding-top: var(--s2);
    font-size: var(--text-l);
  }
  h2 {
    padding-block: var(--s5) var(--s2);
    font-size: var(--text-l);
  }
  .page ul {
    display: grid;
    gap: var(--s2);
    padding-left: var(--s5);
    list-style: disc;
  }
  .model:has(:global(button)) {
    padding-top: var(--s3);
  }
  section {
    margin-top: var(--s6);
    border-top: 1px solid var(--line-strong);
  }
  .controls,
  .pause {
    display: flex;
    flex-wrap: wrap;
    align-items: center;
    gap: var(--s3) var(--s5);
  }
  .pause {
    gap: var(--s2);
    color: var(--ink-soft);
    font-size: var(--text-s);
  }
</style>
