<script lang="ts">
  import VenetianMask from '@lucide/svelte/icons/venetian-mask';
  import { me } from '../../lib/me.svelte';
  import type { AnyTalk } from '../../lib/talks/company';
  import { personas } from '../../lib/you/personas.svelte';
  import Later from '../Later.svelte';
  import PersonaFace from '../you/personas/PersonaFace.svelte';

  /** Shows who the user is in this talk, and lets them choose. Without `hasWords` it is only an icon. */
  let { talk, hasWords = false }: { talk: AnyTalk; hasWords?: boolean } = $props();

  const load = () => import('./PersonaSheet.svelte');

  let isOpen = $state(false);

  const chosen = $derived(talk.details ? talk.details.persona : 'default');
  const persona = $derived(personas().in(talk.details));
  const label = $derived(persona ? `Your persona here: ${persona.name}` : 'Choose a persona');

  $effect(() => {
    if (chosen !== undefined && !me.isGuest) void personas().load();
  });
</script>

{#if !me.isGuest && talk.state !== 'ended'}
  <button type="button" class={hasWords ? 'button' : 'icon-button'} class:owner={talk.isOwner} aria-label={label} title={label} onclick={() => (isOpen = true)}>
    {#if persona}<PersonaFace {persona} size="1.75rem" />{:else}<VenetianMask size={20} aria-hidden="true" />{/if}
    {#if hasWords}<span class="name">{label}</span>{/if}
  </button>
{/if}
{#if isOpen}<Later {load} props={{ talk, onclose: () => (isOpen = false) }} as="sheet" />{/if}

<style>
  .button {
    max-width: 100%;
    margin-bottom: var(--s4);
    white-space: normal;
  }
  /* A phone has no room for another icon, and the owner has this button in the talk's menu too. */
  @media (max-width: 40rem) {
    .icon-button.owner {
      display: none;
    }
  }
</style>
