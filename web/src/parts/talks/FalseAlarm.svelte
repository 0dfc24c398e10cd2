<script lang="ts">
  import { describeError } from '../../lib/api/plain';
  import type { Talk } from '../../lib/talks/talk.svelte';

  let { talk, ondone }: { talk: Talk; ondone?: () => void } = $props();

  let failure = $state<string | null>(null);

  async function dismiss(): Promise<void> {
    failure = null;
    try {
      await talk.dismissAlarm();
      ondone?.();
    } catch (error) {
      failure = describeError(error);
    }
  }
</script>

<button type="button" class="button small" onclick={dismiss}>{talk.isInEmergency ? 'Help has come, or it was a false alarm' : 'It was a false alarm'}</button>
{#if failure}<p role="alert">{failure}</p>{/if}
