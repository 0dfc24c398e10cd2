<script lang="ts">
  import type { Inbox } from '../../lib/api/questions';
  import { perSecond } from '../../lib/figures';
  import type { Course } from '../../lib/operations/operations.svelte';
  import { count } from '../../lib/format';
  import { to } from '../../lib/route';
  import Chart from './Chart.svelte';
  import Sheet from '../Sheet.svelte';

  let { inbox, course, onclose }: { inbox: Inbox; course: Course; onclose: () => void } = $props();

  const facts = $derived([
    ['Ready', count(inbox.ready)],
    ['In work', count(inbox.unacked)],
    ['Consumers', String(inbox.consumers)],
    ['In per second', perSecond(inbox.publishedPerSecond)],
    ['Out per second', perSecond(inbox.deliveredPerSecond)],
  ] as const);
</script>

<Sheet title={inbox.name} about="An inbox of {inbox.world}, in the last five minutes" {onclose}>
  <div class="parts">
    <dl>
      {#each facts as [name, value] (name)}
        <div><dd class="figure">{value}</dd><dt class="soft">{name}</dt></div>
      {/each}
    </dl>
    <section aria-labelledby="depth">
      <h3 id="depth">Depth: ready and in work</h3>
      <Chart lines={[{ name: 'messages', values: course.depth }]} />
    </section>
    <section aria-labelledby="traffic">
      <h3 id="traffic">Messages a second</h3>
      <Chart lines={[{ name: 'in', values: course.published }, { name: 'out', values: course.delivered }]} />
    </section>
    {#if inbox.consumers === 0}
      <p class="none">This inbox has no consumer. Messages wait until one connects.</p>
    {/if}
    {#if inbox.character}
      <p><a class="button small" href={to.conversationsOf(inbox.world, inbox.character)} onclick={onclose}>Conversations of {inbox.character}</a></p>
    {/if}
  </div>
</Sheet>

<style>
  .parts {
    display: grid;
    gap: var(--s5);
  }
  dl {
    display: grid;
    grid-template-columns: repeat(auto-fit, minmax(6rem, 1fr));
    gap: var(--s3);
  }
  dd {
    font-size: var(--text-l);
  }
  dt {
    font-size: var(--text-s);
  }
  h3 {
    font-size: var(--text-m);
    margin-bottom: var(--s2);
  }
  .none {
    color: var(--velvet);
  }
</style>
