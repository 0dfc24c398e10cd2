<script lang="ts">
  import type { World } from '../lib/api/client';
  import { router } from '../lib/router.svelte';
  import ConversationList from '../parts/past/ConversationList.svelte';
  import SceneList from '../parts/past/SceneList.svelte';
  import TabHead from '../parts/world/TabHead.svelte';

  let { world }: { world: World } = $props();

  /** In a world with travel, the past is the journeys, unless conversations are asked for. */
  const isScenes = $derived(world.mechanics.includes('travel') && router.route.view === 'past' && [...router.query].length === 0);
</script>

<div class="page">
  {#if isScenes}
    <TabHead {world} section="Scenes" about="What happened where, the latest first." />
    <SceneList world={world.name} />
  {:else}
    <TabHead {world} section="Conversations" about="All that was said here, the latest first." />
    <ConversationList world={world.name} />
  {/if}
</div>
