<script lang="ts">
  import { casts } from '../../lib/casts.svelte';
  import { router } from '../../lib/router.svelte';
  import { voicedInTalk } from '../../lib/voice/assigned.svelte';
  import { choose, voiceChoices } from '../../lib/voice/choices.svelte';
  import { hasDictation, isOnDevice } from '../../lib/voice/dictation.svelte';
  import { speaker } from '../../lib/voice/speaker.svelte';
  import { worlds } from '../../lib/worlds.svelte';
  import SavedSwitch from '../SavedSwitch.svelte';
  import Sheet from '../Sheet.svelte';
  import VoiceChoice from './VoiceChoice.svelte';

  let { onclose }: { onclose: () => void } = $props();

  const CAST_SHOWN_MAX = 24;

  /** The characters of the open talk, or else those of the world that is shown. */
  const characters = $derived.by(() => {
    if (voicedInTalk.all.length > 0) return voicedInTalk.all;
    const world = 'world' in router.route ? router.route.world : router.route.view === 'home' && worlds.front?.name;
    const cast = (world && casts.of(world)) || [];
    return cast.slice(0, CAST_SHOWN_MAX).map(({ name }) => ({ key: name, name }));
  });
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
      {#if voiceChoices.readsAloud}
        {#each characters as who (who.key)}<VoiceChoice {who} />{:else}<p class="soft">To choose a character’s voice, come back here during a talk with them.</p>{/each}
      {/if}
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
