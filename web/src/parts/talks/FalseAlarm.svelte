<script lang="ts">
  import { plainly } from '../../lib/api/plain';
  import type { AnyTalk } from '../../lib/talks/company';

  let { talk, ondone }: { talk: AnyTalk; ondone?: () => void } = $props();

  let failure = $state<string | null>(null);

  async function dismiss(): Promise<void> {
    failure = null;
    try {
      await talk.dismissAlarm();
      // A talk that is only being read has no connection over which the changed lines could come.
      talk.open();
      ondone?.();
    } catch (error) {
      failure = plainly(error);
    }
  }
</script>

<button type="button" class="button small" onclick={dismiss}>It was a false alarm</button>
{#if failure}<p role="alert">{failure}</p>{/if}
