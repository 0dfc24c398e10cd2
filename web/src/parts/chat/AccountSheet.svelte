<script lang="ts">
  import Download from '@lucide/svelte/icons/download';
  import type { Account } from '../../lib/me.svelte';
  import Sheet from '../Sheet.svelte';
  import NameForm from '../you/NameForm.svelte';
  import PasswordForm from '../you/PasswordForm.svelte';
  import SignIns from '../you/SignIns.svelte';

  interface Props {
    account: Account;
    ondelete: () => void;
    onclose: () => void;
  }
  let { account, ondelete, onclose }: Props = $props();
  /** Grows with each new password, which ends the other signings in. */
  let changes = $state(0);
</script>

<Sheet title="Your account" about="You sign in as {account.username}. Nobody else is told." {onclose}>
  <section aria-labelledby="name-title">
    <h3 id="name-title">What they call you</h3>
    <NameForm {account} />
  </section>
  <section aria-labelledby="password-title">
    <h3 id="password-title">Another password</h3>
    <PasswordForm username={account.username} ondone={() => (changes += 1)} />
  </section>
  <section aria-labelledby="sign-ins-title">
    <h3 id="sign-ins-title">Where you are signed in</h3>
    {#key changes}<SignIns />{/key}
  </section>
  <section aria-labelledby="export-title">
    <h3 id="export-title">What is kept of you</h3>
    <p class="soft">Your account, every talk with all that was said in it, and the characters that you made, as one file.</p>
    <a href="/me/export" download class="button"><Download size={18} aria-hidden="true" /> Save it all</a>
  </section>
  <section aria-labelledby="delete-title">
    <h3 id="delete-title">Leave</h3>
    <p class="soft">Your account goes, and all that belongs to it. There is no way back.</p>
    <button type="button" class="button delete" onclick={ondelete}>Delete your account</button>
  </section>
</Sheet>

<style>
  section {
    display: grid;
    justify-items: start;
    gap: var(--s3);
    padding-block: var(--s4);
  }
  section:first-of-type {
    padding-top: 0;
  }
  section + section {
    border-top: 1px solid var(--line);
  }
  h3 {
    font-size: var(--text-m);
    font-weight: 600;
  }
  .delete {
    color: var(--velvet);
    border-color: currentColor;
  }
</style>
