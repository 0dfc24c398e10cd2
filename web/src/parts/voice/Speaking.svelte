<script lang="ts">
  import { type VoicedCharacter, voicedInTalk } from '../../lib/voice/assigned.svelte';
  import { choose, voiceChoices } from '../../lib/voice/choices.svelte';
  import type { LineSource } from '../../lib/voice/source';
  import { speaker } from '../../lib/voice/speaker.svelte';

  // Reads the source's new lines aloud for as long as it is mounted.
  let props: { source: LineSource; name: string } = $props();

  const source = $derived(props.source);

  const voiced = (name: string): VoicedCharacter => voicedInTalk.all.find((one) => one.name === name) ?? { key: name, name };

  $effect(() => {
    const heard = source;
    heard.readAloudBy(({ from, text }) => speaker.say(voiced(from ?? props.name), text));
    return () => {
      heard.readAloudBy(null);
      speaker.stop();
    };
  });

  // Somebody who chose voices on the device hasn't agreed to send lines away. They choose again, and are told then.
  $effect(() => {
    if (speaker.isRemote && !voiceChoices.allowsRemoteVoices) choose('readsAloud', false);
  });
</script>
