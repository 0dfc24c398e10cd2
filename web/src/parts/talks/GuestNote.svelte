<script lang="ts">
  import { untrack } from 'svelte';
  import { plural } from '../../lib/format';
  import { me } from '../../lib/me.svelte';
  import type { Talk } from '../../lib/talks/talk.svelte';

  /** For a guest without a limit, it appears only if it `isAsked` for. */
  let { talk, isAsked, onkeep }: { talk: Talk; isAsked: boolean; onkeep: () => void } = $props();

  /** With this few lines left, the button is highlighted. */
  const FEW = 3;

  const left = $derived(me.account?.guest?.linesLeft ?? 0);
  const isUnlimited = $derived(me.account?.guest?.unlimited === true);
  const standing = $derived.by(() => {
    if (isUnlimited) return 'You are a guest.';
    return left === 0 ? 'Your lines as a guest are used up. Sign up to continue this talk.' : `You are a guest, with ${plural(left, 'line')} left.`;
  });
  const latest = $derived(talk.lines.at(-1)?.id);

  // Refetch the count from the server, which counts lines across all talks and tabs.
  $effect(() => {
    if (isUnlimited) return;
    void [latest, talk.failure];
    untrack(() => void me.recount());
  });
</script>

<div class={['guest', { spent: left === 0 }]} hidden={isUnlimited && !isAsked}>
  <p role="status">{standing}</p>
  <button type="button" class={['button small', { primary: !isUnlimited && left <= FEW }]} onclick={onkeep}>Keep this talk</button>
</div>

<style>
  .guest:not([hidden]) {
    display: flex;
    align-items: center;
    justify-content: space-between;
    gap: var(--s3);
    margin-bottom: var(--s1);
    color: var(--ink-soft);
    font-size: var(--text-s);
    line-height: 1.25;
  }
  .spent,
  .button:not(.primary) {
    color: var(--ink);
  }
  @media (height <= 20rem) {
    .guest:not(.spent) {
      display: none;
    }
  }
</style>
