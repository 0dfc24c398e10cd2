<script lang="ts">
  import { untrack } from 'svelte';
  import { initials, known, portrait, tint } from '../lib/avatars';
  import { offeredPictures, type Pictures } from '../lib/pictures';

  interface Props {
    name: string;
    size: string;
    /** Shows only initials: a real person may have the name of a character. */
    plain?: boolean;
    /** Returns the URL of their picture, overriding the one that the view provides. */
    picture?: Pictures;
  }
  let { name, size, plain = false, picture: own }: Props = $props();

  const offered = offeredPictures();
  /** Undefined if there is no picture, or while it is being looked up. */
  const card = $derived(plain ? undefined : ((own ?? offered)(name) ?? undefined));
  // A cached face shows at once, without flicker.
  let picture = $state(untrack(() => (card === undefined ? null : known(name, card))));
  let broken = $state<string>();
  $effect(() => {
    const [wanted, from] = [name, card];
    const drawn = from === undefined ? null : known(wanted, from);
    picture = drawn;
    if (drawn !== null || from === undefined) return;
    // If the picture fails to load, the face shows initials.
    let isCurrent = true;
    portrait(wanted, from).then(
      (painted) => isCurrent && (picture = painted),
      () => (broken = from),
    );
    return () => (isCurrent = false);
  });
</script>

<span class="face t{tint(name, 6)}" style:--size={size} aria-hidden="true">
  {#if picture}<img src={picture} alt="" />{:else if card && card !== broken}<img class="uncut" src={card} alt="" />{:else}<span class="initials" data-letters={initials(name)}></span>{/if}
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
  /* As text, they would count as a part of the label of a link or button. */
  .initials::before {
    content: attr(data-letters);
  }
  img {
    width: 100%;
    height: 100%;
  }
  /* The original image, shown briefly until the cropped one is ready. */
  .uncut {
    width: var(--size);
    height: var(--size);
    border-radius: 50%;
    object-fit: cover;
    object-position: 50% 20%;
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
