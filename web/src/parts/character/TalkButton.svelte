<script lang="ts">
  import MessageCircle from '@lucide/svelte/icons/message-circle';
  import type { World } from '../../lib/api/client';
  import { hasTalks } from '../../lib/front';
  import { talkWith } from '../../lib/talks/begin';

  /** `isMain`: the primary button of a character's page. */
  let { world, slug, name, isMain = false }: { world: World; slug: string; name: string; isMain?: boolean } = $props();

  let isBusy = false;

  async function talk(): Promise<void> {
    if (isBusy) return;
    isBusy = true;
    await talkWith(world, slug);
    isBusy = false;
  }
</script>

{#if hasTalks(world)}
  <button type="button" class={['button primary', { small: !isMain, main: isMain }]} aria-label={isMain ? undefined : `Talk with ${name}`} onclick={talk}>
    <MessageCircle size={isMain ? 20 : 16} aria-hidden="true" />{isMain ? 'Talk with them' : 'Talk'}
  </button>
{/if}

<style>
  .main {
    min-height: 3rem;
    padding-inline: var(--s5);
    font-size: var(--text-m);
  }
</style>
