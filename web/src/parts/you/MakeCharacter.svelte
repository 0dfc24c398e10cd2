<script lang="ts">
  import Plus from '@lucide/svelte/icons/plus';
  import { describe } from '../../lib/api/client';
  import { bundled } from '../../lib/bundled.svelte';
  import { me } from '../../lib/me.svelte';
  import { to } from '../../lib/route';
  import { gallery } from '../../lib/talks/gallery.svelte';
  import Later from '../Later.svelte';

  let { isSmall = false }: { isSmall?: boolean } = $props();

  const load = () => import('./CharacterSheet.svelte');

  let isOpen = $state(false);
  let failure = $state<string | null>(null);

  const opens = $derived(bundled.forCharacters);

  /** Characters live in a world with chat, so one is opened if there is none. */
  async function make(): Promise<void> {
    failure = null;
    try {
      if (opens) {
        await bundled.open(opens.name);
        await gallery().load();
      }
      isOpen = true;
    } catch (error) {
      failure = describe(error);
    }
  }
</script>

{#snippet label()}<Plus size={isSmall ? 16 : 18} aria-hidden="true" /> Make a character{/snippet}

{#if me.account && !me.isGuest}
  <button type="button" class="button" class:small={isSmall} title={opens && `This opens the world ${opens.title}`} onclick={make}>{@render label()}</button>
{:else}
  <a class="button" class:small={isSmall} href={to.you()} title="You need an account for that">{@render label()}</a>
{/if}
{#if failure}<p role="alert">{failure}</p>{/if}
{#if isOpen}<Later {load} props={{ onclose: () => (isOpen = false) }} as="sheet" />{/if}
