<script lang="ts">
  import { untrack } from 'svelte';
  import type { World } from '../../lib/api/client';
  import { accuse, type Case, lackingNotes } from '../../lib/case/case';
  import { plural } from '../../lib/format';
  import { to } from '../../lib/route';
  import { router } from '../../lib/router.svelte';
  import type { AnyTalk } from '../../lib/talks/company';
  import ConfirmAccusation from './ConfirmAccusation.svelte';

  /** Offers to make the accusation that the player's latest line has put into words. */
  let { world, talk, found }: { world: World; talk: AnyTalk; found: Case | null } = $props();

  /** An accusation from before the talk was opened, or one that was cancelled, doesn't open the dialog by itself. */
  let settled = $state(untrack(() => talk.lines.map(({ id }) => id)));

  const place = $derived(talk.lines.findIndex(({ id }) => id === found?.accusing?.line));
  const accusing = $derived(place < 0 ? null : (found?.accusing ?? null));
  const isAnswered = $derived(place < talk.lines.length - 1);
  const lacking = $derived(lackingNotes(world, found));

  async function close(character: string, evidence: string[]): Promise<void> {
    await accuse(world, character, evidence);
    router.go(to.world(world.name));
  }
</script>

{#if accusing}
  {const { line, character, name } = $derived(accusing)}
  <div class="accusing">
    <p role="status">{lacking > 0 ? `You need ${plural(lacking, 'more note')} before you can accuse ${name}.` : 'Your case stays open until you make the accusation.'}</p>
    {#if lacking === 0}
      <button type="button" class="button small primary" onclick={() => (settled = [])}>Accuse {name}</button>
    {/if}
  </div>
  {#if lacking === 0 && isAnswered && !settled.includes(line)}
    <ConfirmAccusation {world} {name} notes={found?.facts ?? []} onaccuse={(evidence) => close(character, evidence)} onclose={() => (settled = [line])} />
  {/if}
{/if}

<style>
  .accusing {
    display: flex;
    flex-wrap: wrap;
    align-items: center;
    justify-content: space-between;
    gap: var(--s1) var(--s3);
    padding-left: var(--s2);
    border-left: 3px solid var(--velvet);
    font-size: var(--text-s);
  }
</style>
