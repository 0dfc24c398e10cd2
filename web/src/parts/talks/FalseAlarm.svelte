<script lang="ts">
  import { describeError } from '../../lib/api/plain';
  import type { AnyTalk } from '../../lib/talks/company';

  let { talk, ondone }: { talk: AnyTalk; ondone?: () => void } = $props();

  let failure = $state<string | null>(null);

  async function dismiss(): Promise<void> {
    failure = null;
    try {
      await talk.dismissAlarm();
      // An idle talk has no connection, so open one to receive the changed lines.
      talk.open();
      ondone?.();
    } catch (error) {
      failure = describeError(error);
    }
  }
</script>

<button type="button" class="button small" onclick={dismiss}>{talk.isInEmergency ? 'Help has come, or it was a false alarm' : 'It was a false alarm'}</button>
{#if failure}<p role="alert">{failure}</p>{/if}
