<script lang="ts">
  import { describe } from '../../lib/api/client';
  import { lengthLimit } from '../../lib/length-limit';
  import { changePassword } from '../../lib/you/account';

  interface Props {
    /** For password managers. */
    username: string;
    ondone: () => void;
  }
  let { username, ondone }: Props = $props();

  const PASSWORD_CHARS_MIN = 8;
  let old = $state('');
  let next = $state('');
  let busy = $state(false);
  let done = $state(false);
  let failure = $state<string | null>(null);

  async function change(event: SubmitEvent): Promise<void> {
    event.preventDefault();
    busy = true;
    done = false;
    failure = null;
    try {
      await changePassword(old, next);
      [old, next, done] = ['', '', true];
      ondone();
    } catch (error) {
      failure = describe(error);
    } finally {
      busy = false;
    }
  }
</script>

<form onsubmit={change}>
  <input type="text" autocomplete="username" value={username} readonly hidden />
  <div>
    <label class="label" for="old-password">Current password</label>
    <input id="old-password" class="field" type="password" required {@attach lengthLimit(old, 256)} autocomplete="current-password" bind:value={old} />
  </div>
  <div>
    <label class="label" for="next-password">The new password</label>
    <input
      id="next-password"
      class="field"
      type="password"
      required
      minlength={PASSWORD_CHARS_MIN}
      {@attach lengthLimit(next, 256)}
      autocomplete="new-password"
      aria-describedby="next-password-rule"
      bind:value={next}
    />
    <p id="next-password-rule" class="soft">At least {PASSWORD_CHARS_MIN} characters, and not a common password.</p>
  </div>
  {#if failure}<p class="failure" role="alert">{failure}</p>{/if}
  <div class="row">
    <button type="submit" class="button" disabled={busy}>Change it</button>
    <p class="soft" role="status">{done ? 'Changed. You are signed out everywhere else.' : 'This signs you out everywhere else.'}</p>
  </div>
</form>

<style>
  form {
    display: grid;
    gap: var(--s3);
    width: 100%;
  }
  .row {
    display: flex;
    flex-wrap: wrap;
    align-items: center;
    gap: var(--s2) var(--s3);
  }
  p {
    font-size: var(--text-s);
  }
</style>
