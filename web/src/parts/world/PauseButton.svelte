<script lang="ts">
  import Pause from '@lucide/svelte/icons/pause';
  import Play from '@lucide/svelte/icons/play';
  import { ask, client, describe, type World } from '../../lib/api/client';

  interface Props {
    world: World | null;
    onworld: (world: World) => void;
    /** What went wrong, or null once it is tried again. */
    onfailure: (text: string | null) => void;
  }
  let { world, onworld, onfailure }: Props = $props();
  let turning = $state(false);

  async function turn(): Promise<void> {
    if (!world) return;
    turning = true;
    onfailure(null);
    const params = { params: { path: { world: world.name } } };
    try {
      onworld(
        await ask(
          world.paused
            ? client.POST('/api/worlds/{world}/resume', params)
            : client.POST('/api/worlds/{world}/pause', params),
        ),
      );
    } catch (error) {
      onfailure(describe(error));
    } finally {
      turning = false;
    }
  }
</script>

<button type="button" class="button" disabled={!world || turning} onclick={turn}>
  {#if world?.paused}<Play size={18} aria-hidden="true" /> Resume{:else}<Pause size={18} aria-hidden="true" /> Pause{/if}
</button>
