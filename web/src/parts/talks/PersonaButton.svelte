<script lang="ts">
  import VenetianMask from '@lucide/svelte/icons/venetian-mask';
  import { me } from '../../lib/me.svelte';
  import type { AnyTalk } from '../../lib/talks/company';
  import { personas } from '../../lib/you/personas.svelte';
  import Later from '../Later.svelte';
  import PersonaFace from '../you/personas/PersonaFace.svelte';

  /** Shows who the user is in this talk, and lets them choose. */
  let { talk }: { talk: AnyTalk } = $props();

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
  <button type="button" class="button small" style:max-width="100%" onclick={() => (isOpen = true)}>
    {#if persona}<PersonaFace {persona} size="1.25rem" />{:else}<VenetianMask size={16} aria-hidden="true" />{/if}
    <span class="name" style:white-space="normal">{label}</span>
  </button>
{/if}
{#if isOpen}<Later {load} props={{ talk, onclose: () => (isOpen = false) }} as="sheet" />{/if}
