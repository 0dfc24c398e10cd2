<script lang="ts">
  import { onMount } from 'svelte';
  import { describe, isPassing, Refusal } from '../../lib/api/client';
  import { rooms } from '../../lib/talks/rooms';
  import { takePress, type JoinTarget } from '../../lib/talks/begin';
  import { to } from '../../lib/route';
  import { router } from '../../lib/router.svelte';
  import Notice from '../Notice.svelte';

  let { target }: { target: JoinTarget } = $props();

  let busy = $state(false);
  let failure = $state.raw<unknown>(null);
  let isShown = true;

  const next = $derived.by(() => {
    if (isPassing(failure)) return { action: 'Try again', onaction: join };
    const isFull = failure instanceof Refusal && failure.code === 'too_many_rooms';
    if (isFull || !('place' in target)) return { action: 'Your rooms', onaction: () => router.go(to.rooms()) };
    const map = to.map(target.world);
    return { action: 'Back to the map', onaction: () => router.go(map) };
  });

  onMount(() => {
    if (takePress(target)) void join();
    return () => (isShown = false);
  });

  async function join(): Promise<void> {
    busy = true;
    try {
      const room = await rooms.create(target);
      if (isShown) router.go(to.room(room.id), { replace: true });
    } catch (error) {
      failure = error;
      busy = false;
    }
  }
</script>

{#if busy}
  <Notice level={1} title="Pulling up a chair" text="One moment …" />
{:else if failure}
  <Notice level={1} urgent title="You can’t join in" text={describe(failure)} {...next} />
{:else}
  <Notice level={1} title="Join in" text="You get a room with those who are there. They may pass on what you say." action="Join in" onaction={join} />
{/if}
