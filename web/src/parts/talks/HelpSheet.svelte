<script lang="ts">
  import { type AnyTalk, type Company, idOf } from '../../lib/talks/company';
  import { crisisHelp } from '../../lib/talks/help';
  import Sheet from '../Sheet.svelte';
  import FalseAlarm from './FalseAlarm.svelte';
  import HelpNote from './HelpNote.svelte';

  let { talk, company, onclose }: { talk: AnyTalk; company: Company; onclose: () => void } = $props();

  /** Shown until the server responds, or if it can't be reached. */
  const WITHOUT_SERVER = 'If somebody is in danger right now, call your local emergency number. findahelpline.com has helplines for many countries.';

  const world = $derived(company.world?.name);
  const talkId = $derived(idOf(talk));
  const asked = $derived(world === undefined ? null : crisisHelp(world, talkId).catch(() => null));
</script>

<Sheet title="Crisis help" about="Real people to call, for real emergencies and hard times" {onclose}>
  <div class="parts">
    {#await asked}
      <HelpNote text={WITHOUT_SERVER} />
    {:then found}
      <div lang={found?.language}><HelpNote text={found?.help ?? WITHOUT_SERVER} /></div>
    {/await}
    {#if !talk.isFresh}
      <p class="soft">Are the characters comforting you although nothing is wrong?</p>
      <div><FalseAlarm {talk} ondone={onclose} /></div>
    {/if}
  </div>
</Sheet>

<style>
  .parts {
    display: grid;
    gap: var(--s3);
  }
</style>
