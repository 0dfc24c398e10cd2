<script lang="ts">
  import Volume2 from '@lucide/svelte/icons/volume-2';
  import { voiceChoices } from '../../lib/voice/choices.svelte';
  import Later from '../Later.svelte';

  const load = () => import('../voice/VoiceSheet.svelte');

  let isOpen = $state(false);
</script>

<button type="button" class="icon-button" style:color={voiceChoices.readsAloud ? 'var(--brass)' : null} aria-label="Voice" title="Voice" aria-haspopup="dialog" onclick={() => (isOpen = true)}>
  <Volume2 size={20} strokeWidth={1.75} aria-hidden="true" />
</button>
{#if isOpen}<Later {load} props={{ onclose: () => (isOpen = false) }} as="sheet" />{/if}
