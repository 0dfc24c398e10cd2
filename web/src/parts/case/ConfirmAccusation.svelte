<script lang="ts">
  import Confirm from '../Confirm.svelte';

  let { name, onaccuse, onclose }: { name: string; onaccuse: () => Promise<void>; onclose: () => void } = $props();
</script>

<Confirm title="Accuse {name}?" text="Right or wrong, it closes your case and shows the truth." verb="Accuse" drop={onaccuse} {onclose} />
