<script lang="ts">
  import { casts } from '../../lib/casts.svelte';
  import { clock } from '../../lib/clock.svelte';
  import type { Guest } from '../../lib/bots/crowd';
  import { ago, fullTime, plural } from '../../lib/format';
  import { to } from '../../lib/route';
  import Face from '../Face.svelte';

  /** `showsInboxes`: inboxes link to Operations, which is for operators only. */
  let { guests, world, showsInboxes }: { guests: readonly Guest[]; world: string; showsInboxes: boolean } = $props();
</script>

<table>
  <thead>
    <tr>
      <th scope="col">Name</th>
      <th scope="col">Speaks</th>
      <th scope="col" class="since">Since</th>
      <th scope="col">Last seen</th>
      <th scope="col">Busy</th>
      {#if showsInboxes}<th scope="col" class="inbox">Inbox</th>{/if}
    </tr>
  </thead>
  <tbody>
    {#each guests as guest (guest.name)}
      <tr class={{ gone: guest.goneAt !== null }}>
        <th scope="row">
          <a class="who" href={casts.page(world, guest.name)}>
            <Face name={guest.name} size="1.75rem" />
            <span class="name">{guest.name}</span>
          </a>
          {#if guest.goneAt !== null}<span class="mark left">gone</span>{:else if guest.fresh}<span class="mark came">just came</span>{/if}
        </th>
        <td>{#if guest.foreign}<span class="mark foreign">its own words</span>{:else}{guest.dialect}{/if}</td>
        <td class="since"><time datetime={guest.since} title={fullTime(guest.since)}>{ago(guest.since, clock.now)}</time></td>
        <td><time datetime={guest.lastSeen} title={fullTime(guest.lastSeen)}>{ago(guest.lastSeen, clock.now)}</time></td>
        <td class="busy">
          {#if guest.busy > 0}{plural(guest.busy, 'talk')}{:else}<span class="soft">free</span>{/if}
        </td>
        {#if showsInboxes}<td class="inbox"><a class="code" href={to.inbox(guest.inbox)}>{guest.inbox}</a></td>{/if}
      </tr>
    {/each}
  </tbody>
</table>

<style>
  table {
    width: 100%;
    border-collapse: collapse;
    font-size: var(--text-s);
  }
  th {
    text-align: left;
    font-weight: 500;
  }
  thead th {
    color: var(--ink-soft);
  }
  :is(th, td) {
    height: 2.75rem;
    padding: var(--s1) var(--s4) var(--s1) 0;
    border-bottom: 1px solid var(--line);
    vertical-align: middle;
  }
  thead th {
    height: auto;
  }
  .who {
    display: inline-flex;
    align-items: center;
    gap: var(--s2);
    vertical-align: middle;
    text-decoration: none;
  }
  .who:hover .name {
    text-decoration: underline;
  }
  .mark {
    padding: 1px var(--s2);
    border: 1px solid currentColor;
    border-radius: var(--round-s);
    font-size: var(--text-xs);
    font-weight: 400;
    white-space: nowrap;
  }
  .came {
    color: var(--good);
  }
  .left {
    color: var(--velvet);
  }
  .foreign {
    color: var(--porcelain);
  }
  .gone :is(td, .who) {
    color: var(--ink-soft);
    text-decoration: line-through;
  }
  .busy {
    white-space: nowrap;
  }
  .code {
    font-family: var(--mono);
    font-size: 0.8125rem;
    overflow-wrap: anywhere;
  }
  @media (max-width: 75rem) {
    .inbox {
      display: none;
    }
  }
  @media (max-width: 40rem) {
    .since {
      display: none;
    }
    :is(th, td) {
      padding-right: var(--s2);
    }
    .who :global(.face) {
      display: none;
    }
    .mark.came,
    .mark.left {
      display: inline-block;
    }
  }
</style>
