<script lang="ts">
  import Sheet from '../Sheet.svelte';
  import AccountForm from './AccountForm.svelte';

  let { onclose }: { onclose: () => void } = $props();
</script>

<Sheet title="Keep this talk" about="With an account, everything that was said comes along" {onclose}>
  <AccountForm beginsNew level={3} ondone={onclose} />
</Sheet>
