<script lang="ts">
  import { untrack } from 'svelte';
  import { describe } from '../../lib/api/client';
  import { lengthLimit } from '../../lib/length-limit';
  import { me, type Account } from '../../lib/me.svelte';
  import { rename } from '../../lib/you/account';

  let { account }: { account: Account } = $props();

  let name = $state(untrack(() => account.chosenName ?? ''));
  /** An unchanged name is not sent, because it may have been changed on another device. */
  let savedName = untrack(() => name);
  let busy = $state(false);
  let told = $state<string | null>(null);
  let failure = $state<string | null>(null);

  async function keep(event: SubmitEvent): Promise<void> {
    event.preventDefault();
    busy = true;
    told = failure = null;
    try {
      if (name !== savedName) await rename(name.trim());
      const { chosenName } = me.account ?? account;
      name = savedName = chosenName ?? '';
      told = chosenName === null ? 'They use no name now.' : `They call you ${chosenName} from the next talk on.`;
    } catch (error) {
      failure = describe(error);
    } finally {
      busy = false;
    }
  }
</script>

<form onsubmit={keep}>
  <label class="label" for="account-name">Your name, for characters</label>
  <div class="row">
    <input id="account-name" class="field" {@attach lengthLimit(name, 100)} autocomplete="nickname" bind:value={name} />
    <button type="submit" class="button" disabled={busy}>Save</button>
  </div>
  {#if failure}
    <p class="failure" role="alert">{failure}</p>
  {:else}
    <p class="soft" role="status">{told ?? 'If you leave it empty, they use no name until you tell them one.'}</p>
  {/if}
</form>

<style>
  form {
    display: grid;
    gap: var(--s2);
    width: 100%;
  }
  .label {
    margin: 0;
  }
  .row {
    display: grid;
    grid-template-columns: minmax(0, 1fr) auto;
    gap: var(--s2);
  }
  p {
    font-size: var(--text-s);
  }
</style>
