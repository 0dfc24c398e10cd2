<script lang="ts">
  import { describe } from '../../lib/api/client';
  import { clock } from '../../lib/clock.svelte';
  import { ago, fullTime } from '../../lib/format';
  import { rooms, type Room } from '../../lib/talks/rooms';
  import { to } from '../../lib/route';
  import Names from '../Names.svelte';
  import MemberFace from '../talks/MemberFace.svelte';

  const FACES_MAX = 3;

  let all = $state.raw<readonly Room[] | null>(null);
  let failure = $state<string | null>(null);

  $effect(() => void load());

  async function load(): Promise<void> {
    failure = null;
    try {
      all = await rooms.list();
    } catch (error) {
      failure = describe(error);
    }
  }
</script>

<section aria-labelledby="your-rooms">
  <h2 id="your-rooms">Your rooms</h2>
  {#if failure}
    <p role="alert">{failure} <button type="button" class="button small" onclick={load}>Try again</button></p>
  {:else if all === null}
    <p class="soft" role="status">One moment …</p>
  {:else if all.length === 0}
    <p class="soft">None yet. Make one, or open a link that somebody sent you.</p>
  {:else}
    <ul class="rooms">
      {#each all as room (room.id)}
        {@const others = room.members.filter(({ seat }) => seat !== room.you)}
        <li>
          <a href={to.room(room.id)}>
            <span class="faces">
              {#each others.slice(0, FACES_MAX) as who (who.seat)}<MemberFace world={room.world} {who} size="2.25rem" />{/each}
            </span>
            <span class="text">
              <span class="name two-lines">{room.title}</span>
              <span class="soft small two-lines">with <Names names={others.map(({ name }) => name)} /></span>
              <span class="soft small">
                {room.is_owner ? 'Yours' : 'You are a guest'} · <time datetime={room.updated_at} title={fullTime(room.updated_at)}>{ago(room.updated_at, Math.max(clock.now, Date.parse(room.updated_at)))}</time>
              </span>
            </span>
          </a>
        </li>
      {/each}
    </ul>
  {/if}
</section>

<style>
  h2 {
    margin-bottom: var(--s3);
    font-size: var(--text-l);
  }
  .rooms {
    display: grid;
    gap: var(--s2);
  }
  a {
    display: grid;
    grid-template-columns: 5.25rem minmax(0, 1fr);
    align-items: center;
    gap: var(--s3);
    padding: var(--s3);
    background: var(--panel);
    border: 1px solid var(--line);
    border-radius: var(--round-m);
    text-decoration: none;
  }
  a:hover {
    border-color: var(--brass-bright);
  }
  .faces {
    display: flex;
  }
  .faces > :global(* + *) {
    margin-left: -0.75rem;
  }
  .text {
    display: grid;
  }
  .name {
    font-weight: 500;
  }
  .small {
    font-size: var(--text-s);
  }
</style>
