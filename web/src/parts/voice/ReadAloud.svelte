<script lang="ts">
  import { voiceChoices } from '../../lib/voice/choices.svelte';
  import type { LineSource } from '../../lib/voice/source';
  import Later from '../Later.svelte';

  /** Reads new lines aloud if that was chosen, and loads nothing otherwise. `name` is the character of a talk for two. */
  let { source, name = '' }: { source: LineSource; name?: string } = $props();

  const load = () => import('./Speaking.svelte');
</script>

{#if voiceChoices.readsAloud}<Later {load} props={{ source, name }} as="sheet" />{/if}
