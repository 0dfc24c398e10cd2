<script lang="ts">
  import { assignedVoice, assignVoice, type VoicedCharacter } from '../../lib/voice/assigned.svelte';
  import { speaker } from '../../lib/voice/speaker.svelte';

  let { who }: { who: VoicedCharacter } = $props();

  const id = $props.id();
  let isRefused = $state(false);

  const voices = $derived(speaker.voices.toSorted((a, b) => a.lang.localeCompare(b.lang)));
  const chosen = $derived(voices.find(({ voiceURI }) => voiceURI === assignedVoice(who.key))?.voiceURI ?? '');

  function listen(): void {
    speaker.stop();
    void speaker.say(who, 'Hello! This is how I sound.');
  }
</script>

<div>
  <label class="label" for={id}>Voice of <bdi>{who.name}</bdi></label>
  <div class="row">
    <select {id} class="field" value={chosen} onchange={(event) => (isRefused = !assignVoice(who.key, event.currentTarget.value))}>
      <option value="">Any that fits their language</option>
      {#each voices as { voiceURI, name, lang }}<option value={voiceURI}>{name} ({lang})</option>{/each}
    </select>
    <button type="button" class="button" aria-label="Listen to {who.name}" onclick={listen}>Listen</button>
  </div>
  {#if isRefused}<p role="alert">This browser doesn’t let the page store the choice. Allow site data in its settings.</p>{/if}
</div>

<style>
  .row {
    display: grid;
    grid-template-columns: minmax(0, 1fr) auto;
    gap: var(--s2);
  }
</style>
