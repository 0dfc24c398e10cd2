<script lang="ts">
  import type { Quarrel } from '../../lib/api/questions';
  import Sheet from '../Sheet.svelte';
  import QuarrelList from './QuarrelList.svelte';

  let { quarrels, onclose }: { quarrels: readonly Quarrel[]; onclose: () => void } = $props();
</script>

<Sheet title="Who is cross with whom" about="An insult is remembered until one of the two apologises." {onclose}>
  <QuarrelList {quarrels} />
</Sheet>
