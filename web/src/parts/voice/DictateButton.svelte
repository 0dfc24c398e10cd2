<script lang="ts">
  import Mic from '@lucide/svelte/icons/mic';
  import { Dictation, hasDictation } from '../../lib/voice/dictation.svelte';
  import { speaker } from '../../lib/voice/speaker.svelte';

  /** `onnote` gets what the user should read about the dictation, or null if there is nothing. */
  let { ontext, onnote }: { ontext: (text: string) => void; onnote: (note: string | null) => void } = $props();

  const dictation = new Dictation((text) => ontext(text));
  const listening = $derived(dictation.isRemote === false ? 'Listening …' : 'Listening … The browser sends the sound to its maker.');

  $effect(() => onnote(dictation.isListening ? listening : dictation.failure));
  $effect(() => () => {
    dictation.leave();
    onnote(null);
  });

  function turn(): void {
    if (dictation.isListening) {
      dictation.stop();
      return;
    }
    // The microphone would hear the characters too.
    speaker.stop();
    dictation.start();
  }
</script>

{#if hasDictation}
  <button type="button" class="icon-button" aria-label="Dictate" title="Dictate" aria-pressed={dictation.isListening} disabled={dictation.isRemote === null} onclick={turn}>
    <Mic size={20} aria-hidden="true" />
  </button>
{/if}

<style>
  button[aria-pressed='true'] {
    background: var(--velvet-soft);
    color: var(--velvet);
    outline: 2px solid;
  }
</style>
