<script lang="ts">
  import { me } from '../../lib/me.svelte';
  import { allowGossip } from '../../lib/you/account';
  import SavedSwitch from '../SavedSwitch.svelte';

  const isOn = $derived(me.account?.gossip ?? true);
  const meaning = $derived(
    isOn ? 'When you join in, they may tell other characters. They never pass on whispers or anything that sounds painful.' : 'From now on, nothing that you say is passed on.',
  );
</script>

<SavedSwitch label="Characters may pass on what I say" {isOn} {meaning} save={(isAllowed: boolean) => allowGossip(isAllowed)} />
