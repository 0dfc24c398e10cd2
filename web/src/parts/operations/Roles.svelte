<script lang="ts">
  import type { RoleProcess } from '../../lib/api/questions';
  import { ago, fullTime, names } from '../../lib/format';
  import { clock } from '../../lib/clock.svelte';

  interface Props {
    list: readonly RoleProcess[] | null;
    error: string | null;
    onset: (id: string, action: 'stop' | 'start') => Promise<void>;
  }
  let { list, error, onset }: Props = $props();

  const said = { up: 'up', late: 'late', gone: 'gone', stopped: 'stopped' };
  let busy = $state<string | null>(null);
  let failure = $state<string | null>(null);

  async function set(id: string, action: 'stop' | 'start'): Promise<void> {
    busy = id;
    failure = null;
    try {
      await onset(id, action);
    } catch (cause) {
      failure = cause instanceof Error ? cause.message : 'It can’t be done.';
    } finally {
      busy = null;
    }
  }
</script>

<section aria-labelledby="roles">
  <h2 id="roles">Roles</h2>
  {#if failure}<p class="failure" role="alert">{failure}</p>{/if}
  {#if list === null}
    <p class="soft">{error ? `Can’t be loaded: ${error}` : 'Asking …'}</p>
  {:else if list.length === 0}
    <p class="soft">No role has reported yet.</p>
  {:else}
    <!-- svelte-ignore a11y_no_noninteractive_tabindex -->
    <div class="wide" tabindex="0" role="group" aria-label="Table of roles">
      <table>
        <thead>
          <tr>
            <th scope="col">Role</th>
            <th scope="col">Acts for</th>
            <th scope="col">State</th>
            <th scope="col">Last seen</th>
            <th scope="col">Since</th>
            <th scope="col">Process</th>
            <th scope="col"><span class="hidden-text">Actions</span></th>
          </tr>
        </thead>
        <tbody>
          {#each list as role (role.id)}
            {const whom = $derived(names(role.names.length > 0 ? role.names : role.worlds, 4))}
            <tr>
              <th scope="row" class="role">{role.role}</th>
              <td>{whom}</td>
              <td><span class="status {role.status}">{said[role.status]}</span></td>
              <td>{#if role.lastSeen}<time datetime={role.lastSeen} title={fullTime(role.lastSeen)}>{ago(role.lastSeen, clock.now)}</time>{:else}never{/if}</td>
              <td><time datetime={role.startedAt} title={fullTime(role.startedAt)}>{ago(role.startedAt, clock.now)}</time></td>
              <td class="soft figure">{#if role.host}{role.pid ?? '–'} on {role.host}{:else}–{/if}</td>
              <td class="num">
                {#if role.supervised && role.role === 'gateway'}
                  <span class="soft">serves this page</span>
                {:else if role.supervised && role.host}
                  {const action = $derived(role.wanted === 'stopped' ? 'start' : 'stop')}
                  <button type="button" class="button small" disabled={busy === role.id} onclick={() => set(role.id, action)} aria-label="{action} {role.role} {whom}">
                    {action === 'stop' ? 'Stop' : 'Start'}
                  </button>
                {/if}
              </td>
            </tr>
          {/each}
        </tbody>
      </table>
    </div>
    {#if list.every((role) => !role.supervised)}
      <p class="soft hint">Everything runs in one process. With <code>parlor up --split</code> each role can be stopped, and its queue holds its messages.</p>
    {/if}
  {/if}
</section>

<style>
  .role {
    color: var(--ink);
  }
  .status {
    padding: 1px var(--s2);
    border: 1px solid currentColor;
    border-radius: var(--round-s);
  }
  .status.up {
    color: var(--good);
  }
  .status.late {
    color: var(--brass);
    border-style: dashed;
  }
  .status.gone,
  .status.stopped,
  .failure {
    color: var(--velvet);
  }
  .hint {
    margin-top: var(--s3);
  }
  code {
    font-family: var(--mono);
    font-size: 0.875em;
  }
</style>
