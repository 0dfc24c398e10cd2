<script lang="ts">
  import Volume2 from '@lucide/svelte/icons/volume-2';
  import { voiceChoices } from '../../lib/voice/choices.svelte';
  import Later from '../Later.svelte';

  let { hasWords = false }: { hasWords?: boolean } = $props();

  const load = () => import('../voice/VoiceSheet.svelte');

  let isOpen = $state(false);
</script>

<button type="button" class={hasWords ? 'button small' : 'icon-button'} style:color={voiceChoices.readsAloud ? 'var(--brass)' : null} aria-label="Voice" title="Voice" aria-haspopup="dialog" onclick={() => (isOpen = true)}>
  <Volume2 size={hasWords ? 16 : 20} strokeWidth={1.75} aria-hidden="true" />{hasWords ? 'Voice' : ''}
</button>
{#if isOpen}<Later {load} props={{ onclose: () => (isOpen = false) }} as="sheet" />{/if}
