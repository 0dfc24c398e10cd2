<script lang="ts">
  import type { Playback } from '../../lib/companions/playback.svelte';
  import Scene from './Scene.svelte';

  let { playback }: { playback: Playback } = $props();

  const { talk, done } = $derived(playback);
  const people = $derived(talk.participants.map((one) => ({ ...one, mood: done ? one.moodAfter : one.moodBefore, isMoved: done && one.moodAfter !== one.moodBefore })));
</script>

<Scene world={talk.world} {people} speaker={playback.speaker} typing={playback.typing} at={Date.parse(talk.createdAt)} coins={done ? talk.coins : 0} />
