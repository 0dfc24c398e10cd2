<script lang="ts">
  import type { Edge } from '../../lib/bonds/graph';
  import { count, plural } from '../../lib/format';

  /** Most lines first. */
  let { edges }: { edges: readonly Edge[] } = $props();

  const PAGE = 30;
  const signed = new Intl.NumberFormat('en', { signDisplay: 'exceptZero', minimumFractionDigits: 2, maximumFractionDigits: 2 });
  let shown = $state(PAGE);
</script>

<div class="bonds">
  <table>
    <caption>
      <h2>{plural(edges.length, 'bond')}, the strongest first</h2>
      <p class="soft">Warmth is how pleasant the speaker’s words were. Affinity is how well the two got on afterwards. Both range from −1 to +1. “Warm” and “cool” are relative to ordinary talk in this world.</p>
    </caption>
    <thead>
      <tr><th scope="col">From</th><th scope="col">To</th><th scope="col" class="figure">Lines</th><th scope="col" class="figure">Warmth</th><th scope="col" class="figure">Affinity</th></tr>
    </thead>
    <tbody>
      {#each edges.slice(0, shown) as { from, to, lines, warmth, affinity, tone } (`${from}\n${to}`)}
        <tr>
          <th scope="row"><span class="name two-lines" title={from}>{from}</span></th>
          <td><span class="name two-lines" title={to}>{to}</span></td>
          <td class="figure">{count(lines)}</td>
          <td class="figure"><span class="soft">{tone}</span> {signed.format(warmth)}</td>
          <td class="figure">{signed.format(affinity)}</td>
        </tr>
      {/each}
    </tbody>
  </table>
  {#if edges.length > shown}<button type="button" class="button small" onclick={() => (shown *= 3)}>More of them</button>{/if}
</div>

<style>
  table {
    width: 100%;
    margin-bottom: var(--s3);
    border-collapse: collapse;
    font-size: var(--text-s);
  }
  caption {
    padding-bottom: var(--s2);
    text-align: start;
  }
  h2 {
    font-size: var(--text-l);
  }
  th,
  td {
    padding: var(--s1);
    border-bottom: 1px solid var(--line);
    font-weight: 400;
    text-align: start;
  }
  thead th {
    border-bottom-color: var(--line-strong);
    font-weight: 600;
  }
  .figure {
    text-align: end;
    white-space: nowrap;
  }
</style>
