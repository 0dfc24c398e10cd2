<script lang="ts">
  import Plus from '@lucide/svelte/icons/plus';
  import { onMount } from 'svelte';
  import { type Persona, personas } from '../../../lib/you/personas.svelte';
  import Confirm from '../../Confirm.svelte';
  import Sheet from '../../Sheet.svelte';
  import PersonaFace from './PersonaFace.svelte';
  import PersonaForm from './PersonaForm.svelte';

  let opened = $state.raw<{ what: 'write'; persona?: Persona } | { what: 'delete'; persona: Persona } | null>(null);
  const onclose = (): null => (opened = null);

  onMount(() => void personas().load());
</script>

<p class="soft">A persona is somebody whom you play: a name, a description and a picture. You can choose one in each talk, and make one the default for new talks.</p>
{#if personas().error}
  <p role="alert">{personas().error} <button type="button" class="button small" onclick={() => personas().load()}>Try again</button></p>
{:else if personas().all?.length}
  <ul class="personas">
    {#each personas().all ?? [] as persona (persona.id)}
      <li>
        <PersonaFace {persona} size="3rem" />
        <p class="name">{persona.name} {#if persona.is_default}<span class="soft">(default)</span>{/if}</p>
        <button type="button" class="button small" aria-label="Edit the persona {persona.name}" onclick={() => (opened = { what: 'write', persona })}>Edit</button>
        <button type="button" class="button small delete" aria-label="Delete the persona {persona.name}" onclick={() => (opened = { what: 'delete', persona })}>Delete</button>
      </li>
    {/each}
  </ul>
{/if}
<button type="button" class="button" onclick={() => (opened = { what: 'write' })}><Plus size={18} aria-hidden="true" /> Make a persona</button>

{#if opened?.what === 'write'}
  {const { persona } = $derived(opened)}
  <Sheet title={persona ? `Change ${persona.name}` : 'Make a persona'} about={persona ? 'A change applies to every talk that has this persona. If you remove words from the description, characters no longer see the answers that repeated them.' : 'You can then choose it in any talk.'} {onclose}>
    <PersonaForm {persona} onsaved={onclose} />
  </Sheet>
{:else if opened?.what === 'delete'}
  {const { id, name } = $derived(opened.persona)}
  <Confirm title="Delete {name}?" text="In the talks that have this persona, you are yourself again. What was said there stays on the page, but characters no longer see the answers that repeated words of its description. You can restore each of those in its talk." drop={() => personas().delete(id)} {onclose} />
{/if}

<style>
  .personas {
    display: grid;
    gap: var(--s3);
    width: 100%;
  }
  li {
    display: flex;
    align-items: center;
    gap: var(--s2);
  }
  .name {
    flex: 1;
    margin-left: var(--s1);
    font-weight: 500;
  }
  .delete {
    color: var(--velvet);
  }
</style>
