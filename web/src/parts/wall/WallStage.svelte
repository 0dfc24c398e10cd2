<script lang="ts">
  import type { Character, World } from '../../lib/api/client';
  import type { LiveWorld } from '../../lib/world/world.svelte';
  import Wall from './Wall.svelte';

  let { world, live, cast }: { world: World; live: LiveWorld; cast: readonly Character[] } = $props();
</script>

<Wall world={world.name} {cast} speaker={live.reader.current?.from ?? null} />
