<script lang="ts">
  import { to } from '../../lib/route';
  import { type AnyTalk, type Company, idOf } from '../../lib/talks/company';
  import Sheet from '../Sheet.svelte';
  import TalkDownloads from './TalkDownloads.svelte';

  /** What is left of a talk's choices in a world whose players only play. */
  let { talk, company, onclose }: { talk: AnyTalk; company: Company; onclose: () => void } = $props();

  const id = $derived(idOf(talk));
</script>

<Sheet title="This talk" about="In this game, what is said stays as it is." {onclose}>
  {#if id === null}
    <p class="soft">Nothing has been said yet.</p>
  {:else}
    <h3>As a file</h3>
    <TalkDownloads {id} />
    {#if company.character}<p><a class="button" href={to.chatWith(company.character.id)} onclick={onclose}>Begin a new talk</a></p>{/if}
  {/if}
</Sheet>
