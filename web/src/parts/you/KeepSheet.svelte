<script lang="ts">
  import Sheet from '../Sheet.svelte';
  import AccountForm from './AccountForm.svelte';

  let { onclose }: { onclose: () => void } = $props();
</script>

<Sheet title="Keep this talk" about="Create an account to keep everything that was said" {onclose}>
  <AccountForm beginsNew level={3} ondone={onclose} />
</Sheet>
