<script lang="ts">
  import type { Playback } from '../../lib/companions/playback.svelte';
  import Scene from './Scene.svelte';

  let { playback }: { playback: Playback } = $props();

  const { conversation, done } = $derived(playback);
  const people = $derived(conversation.participants.map((one) => ({ ...one, mood: done ? one.moodAfter : one.moodBefore, isMoved: done && one.moodAfter !== one.moodBefore })));
</script>

<Scene world={conversation.world} {people} speaker={playback.speaker} typing={playback.typing} at={Date.parse(conversation.createdAt)} coins={done ? conversation.coins : 0} />
