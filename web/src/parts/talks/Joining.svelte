<script lang="ts">
  import { onMount } from 'svelte';
  import { isPassing, type World } from '../../lib/api/client';
  import { describeError } from '../../lib/api/plain';
  import { casts } from '../../lib/casts.svelte';
  import { me } from '../../lib/me.svelte';
  import { to } from '../../lib/route';
  import { router } from '../../lib/router.svelte';
  import { enter } from '../../lib/talks/begin';
  import { takePress, type Target } from '../../lib/talks/target';
  import Face from '../Face.svelte';
  import Notice from '../Notice.svelte';
  import SignIn from '../you/SignIn.svelte';

  /** Enters a talk: at once if the user pressed a button and is allowed to, otherwise after signing in. */
  let { target, world }: { target: Target; world: World | null } = $props();

  let isWanted = $state(false);
  let failure = $state.raw<unknown>(null);
  let isUnderWay = false;
  let isShown = true;

  const who = $derived('with' in target && world ? casts.of(world.name)?.find(({ slug }) => slug === target.with) : undefined);
  const title = $derived('with' in target ? `Talk with ${who?.name ?? 'them'}` : 'Join in');
  const lead = $derived(who?.about || ('with' in target ? 'Sit down with them.' : 'You get a seat at their table. They will know your name, and may talk about you later.'));
  const mayEnter = $derived(world?.guests === true || (me.account !== null && !(me.isGuest && world)));
  const next = $derived.by(() => {
    if (isPassing(failure)) return { action: 'Try again', onaction: () => (failure = null) };
    const path = world ? to.world(world.name) : to.talks();
    return { action: world ? `Back to ${world.title}` : 'Your talks', onaction: () => router.go(path) };
  });

  onMount(() => {
    isWanted = takePress(target);
    return () => (isShown = false);
  });
  $effect(() => {
    if (isWanted && mayEnter && failure === null && !isUnderWay) void go();
  });

  async function go(): Promise<void> {
    isUnderWay = true;
    try {
      const path = await enter(world, target);
      if (isShown) router.go(path, { replace: true });
    } catch (error) {
      isUnderWay = false;
      failure = error;
    }
  }
</script>

{#snippet face()}
  {#if who && world}<Face name={who.name} size="8rem" picture={() => casts.picture(world.name, who.name)} />{/if}
{/snippet}

{#if !mayEnter}
  <SignIn {title} {lead} picture={who ? face : undefined} onsend={() => (isWanted = true)} />
{:else if failure}
  <Notice level={1} urgent title="You can’t sit down here" text={describeError(failure)} {...next} />
{:else if isWanted}
  <Notice level={1} title="Pulling up a chair" text="One moment …" />
{:else}
  <Notice level={1} {title} text={lead} action={title} onaction={() => (isWanted = true)} />
{/if}
