<script lang="ts">
  import type { Quarrel } from '../../lib/api/questions';
  import Sheet from '../Sheet.svelte';
  import QuarrelList from './QuarrelList.svelte';

  let { quarrels, onclose }: { quarrels: readonly Quarrel[]; onclose: () => void } = $props();
</script>

<Sheet title="Who is cross with whom" about="Whoever is wronged stays cross until there is an apology." {onclose}>
  <QuarrelList {quarrels} />
</Sheet>
