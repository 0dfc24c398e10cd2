<script lang="ts">
  import { choose, voiceChoices } from '../../lib/voice/choices.svelte';
  import { hasDictation, isOnDevice } from '../../lib/voice/dictation.svelte';
  import { speaker } from '../../lib/voice/speaker.svelte';
  import SavedSwitch from '../SavedSwitch.svelte';
  import Sheet from '../Sheet.svelte';

  let { onclose }: { onclose: () => void } = $props();

  const voices = $derived.by(() => {
    if (speaker.voices.length === 0) return 'This browser has no voices. Install one in the device’s settings for speech.';
    if (speaker.isRemote) return 'This device has no voices of its own, so the browser sends each line to its maker, such as Google or Microsoft.';
    return 'The voices are on this device, so the lines are sent nowhere.';
  });
  const recognitionOf = (isLocal: boolean): string =>
    isLocal ? 'The browser recognises speech on this device, so the sound is sent nowhere.' : 'The browser sends what you say to its maker, such as Google or Apple.';

  async function chooseReading(isOn: boolean): Promise<void> {
    choose('allowsRemoteVoices', isOn && speaker.isRemote);
    choose('readsAloud', isOn);
  }
</script>

<Sheet title="Voice" about="These choices apply to this browser only" {onclose}>
  <section>
    <h3>Listening</h3>
    <p>Each character reads their new lines in a voice of their own, without the stage directions.</p>
    {#if speaker.voices.length > 0 || voiceChoices.readsAloud}
      <SavedSwitch label="Read lines aloud" isOn={voiceChoices.readsAloud} meaning={voices} save={chooseReading} />
    {:else}
      <p class="soft">{voices}</p>
    {/if}
  </section>
  <section>
    <h3>Speaking</h3>
    <p>A microphone button beside the text box writes down what you say. You still send the line yourself.</p>
    {#if hasDictation}
      {#await isOnDevice() then isLocal}
        <SavedSwitch label="Take dictation" isOn={voiceChoices.dictates} meaning={recognitionOf(isLocal)} save={async (isOn) => choose('dictates', isOn)} />
      {/await}
    {:else}
      <p class="soft">{isSecureContext ? 'This browser has no dictation.' : 'Browsers take dictation only at an https address.'} A phone’s keyboard may have its own.</p>
    {/if}
  </section>
</Sheet>

<style>
  section + section {
    margin-top: var(--s6);
  }
  h3 {
    font-size: var(--text-m);
  }
  .soft {
    margin-top: var(--s2);
    font-size: var(--text-s);
  }
</style>
