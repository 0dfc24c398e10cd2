<script lang="ts">
  import { onMount } from 'svelte';
  import { describeError } from '../../lib/api/plain';
  import { ChatTalk } from '../../lib/talks/chat.svelte';
  import type { AnyTalk } from '../../lib/talks/company';
  import { personas } from '../../lib/you/personas.svelte';
  import Fold from '../Fold.svelte';
  import Sheet from '../Sheet.svelte';
  import PersonaFace from '../you/personas/PersonaFace.svelte';
  import PersonaForm from '../you/personas/PersonaForm.svelte';

  let { talk, onclose }: { talk: AnyTalk; onclose: () => void } = $props();

  let failure = $state<string | null>(null);

  /** Empty if the user is themselves. */
  const chosen = $derived(personas().in(talk.details)?.id ?? '');
  const about = $derived(
    talk instanceof ChatTalk
      ? 'The character learns your persona in this talk only. What the two of you say is remembered as usual.'
      : 'Everybody at the table sees its name. Its description shapes the answers that you hear, so the others may learn it from those.',
  );

  onMount(() => void personas().load());

  async function choose(persona: string): Promise<void> {
    failure = null;
    try {
      await talk.change({ persona });
      talk.marks.invalidate();
      if (talk instanceof ChatTalk) talk.reintroduce();
      onclose();
    } catch (error) {
      failure = describeError(error);
    }
  }
</script>

<Sheet title="Who you are here" {about} {onclose}>
  <ul class="choices">
    <li><button type="button" aria-pressed={chosen === ''} onclick={() => choose('')}><span class="name">Yourself</span></button></li>
    {#each personas().all ?? [] as persona (persona.id)}
      <li>
        <button type="button" aria-pressed={chosen === persona.id} onclick={() => choose(persona.id)}>
          <PersonaFace {persona} size="2.5rem" />
          <span><span class="name">{persona.name}</span> <span class="soft two-lines about">{persona.description}</span></span>
        </button>
      </li>
    {/each}
  </ul>
  {#if failure ?? personas().error}<p class="failure" role="alert">{failure ?? personas().error}</p>{/if}
  <Fold title="Make a persona" isOpen={personas().all?.length === 0}><PersonaForm onsaved={choose} /></Fold>
</Sheet>

<style>
  .choices {
    display: grid;
    grid-template-columns: minmax(0, 1fr);
    gap: var(--s2);
    margin-bottom: var(--s4);
  }
  button {
    display: flex;
    align-items: center;
    gap: var(--s3);
    width: 100%;
    min-height: 2.75rem;
    padding: var(--s2) var(--s3);
    text-align: start;
    border: 1px solid var(--line-strong);
    border-radius: var(--round-m);
  }
  button[aria-pressed='true'] {
    border-color: var(--brass);
    box-shadow: inset 0 0 0 2px var(--brass);
  }
  .name {
    font-weight: 500;
  }
  .about {
    font-size: var(--text-s);
  }
</style>
