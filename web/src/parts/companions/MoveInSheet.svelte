<script lang="ts">
  import type { World } from '../../lib/api/client';
  import Sheet from '../Sheet.svelte';
  import AccountForm from '../you/AccountForm.svelte';

  let { world, isNew, onclose }: { world: World; isNew: boolean; onclose: () => void } = $props();
</script>

<Sheet title="A nest of your own" about="An account keeps your companions for you" {onclose}>
  <AccountForm beginsNew={isNew} forNest={world} level={3} />
</Sheet>
