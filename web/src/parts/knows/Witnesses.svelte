<script lang="ts">
  import { clock } from '../../lib/clock.svelte';
  import { moment } from '../../lib/figures';
  import { count, fullTime } from '../../lib/format';
  import { hasTime, isFirstWitness, type Witness } from '../../lib/knows/trees';
  import Face from '../Face.svelte';

  interface Props {
    witnesses: readonly Witness[];
    /** The character whose chain is shown. */
    followed: Witness | null;
    onfollow: (witness: Witness | null) => void;
  }
  let { witnesses, followed, onfollow }: Props = $props();

  const PAGE = 12;
  let shown = $state(PAGE);
</script>

<section aria-labelledby="witnesses">
  <h2 id="witnesses">Who knows it <span class="soft figure">{count(witnesses.length)}</span></h2>
  <p class="soft small">The earliest first. Choose somebody to see how it reached them.</p>
  <ol class="witnesses">
    {#each witnesses.slice(0, shown) as witness (witness)}
      {const [teller] = $derived(witness.heardFrom)}
      <li>
        <button type="button" aria-pressed={witness === followed} onclick={() => onfollow(witness === followed ? null : witness)}>
          <Face name={witness.name} size="2rem" />
          <span class="text">
            <span class="name">{witness.name}</span>
            <span class="soft small">
              {#if isFirstWitness(witness)}witnessed it{:else if teller === undefined}said it first{:else}from <span class="who">{teller}</span>{/if},
              {#if hasTime(witness)}<time class="figure" datetime={witness.at} title={fullTime(witness.at)}>{moment(witness.at, clock.now)}</time>{:else}from the start{/if}
            </span>
          </span>
        </button>
      </li>
    {/each}
  </ol>
  {#if witnesses.length > shown}<button type="button" class="button small" onclick={() => (shown *= 4)}>More of them</button>{/if}
</section>

<style>
  h2 {
    font-size: var(--text-l);
  }
  .small {
    font-size: var(--text-s);
  }
  .witnesses {
    margin-block: var(--s2);
  }
  li button {
    display: flex;
    align-items: center;
    gap: var(--s3);
    width: 100%;
    padding: var(--s1) var(--s2);
    border: 1px solid transparent;
    border-radius: var(--round-m);
    text-align: start;
  }
  li button:hover {
    border-color: var(--line-strong);
  }
  li button[aria-pressed='true'] {
    border-color: var(--brass);
    background: var(--panel);
  }
  .text {
    display: grid;
    min-width: 0;
    line-height: 1.25;
  }
  .name {
    font-weight: 500;
  }
</style>
