<script lang="ts">
  import { untrack } from 'svelte';
  import { initials, known, portrait, tint } from '../lib/avatars';
  import { offeredPictures } from '../lib/pictures';

  /** `plain` leaves it at the initials: a person gets no face that is made up. */
  let { name, size, plain = false }: { name: string; size: string; plain?: boolean } = $props();

  // Drawn before: there at once, without a change on the page.
  const cards = offeredPictures();
  const card = $derived(cards(name));
  let picture = $state(untrack(() => known(name, card)));
  $effect(() => {
    const [wanted, from] = [name, card];
    picture = known(wanted, from);
    if (picture !== null || plain) return;
    // Without its picture a face still has its letters.
    portrait(wanted, from).then(
      (drawn) => {
        if (wanted === name && from === card) picture = drawn;
      },
      () => undefined,
    );
  });
</script>

<span class="face t{tint(name, 6)}" style:--size={size} aria-hidden="true">
  {#if picture && !plain}<img src={picture} alt="" />{:else}{initials(name)}{/if}
</span>

<style>
  .face {
    display: grid;
    place-items: center;
    flex: none;
    width: var(--size);
    height: var(--size);
    border-radius: 50%;
    color: #14231d;
    font-size: calc(var(--size) * 0.36);
    font-weight: 500;
    line-height: 1;
  }
  img {
    width: 100%;
    height: 100%;
  }
  .t0 {
    background: var(--tint-0);
  }
  .t1 {
    background: var(--tint-1);
  }
  .t2 {
    background: var(--tint-2);
  }
  .t3 {
    background: var(--tint-3);
  }
  .t4 {
    background: var(--tint-4);
  }
  .t5 {
    background: var(--tint-5);
  }
</style>
