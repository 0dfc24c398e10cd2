<script lang="ts">
  import { AlertDialog } from 'bits-ui';
  import { onMount, type Snippet } from 'svelte';
  import { describeError } from '../lib/api/plain';
  import { lengthLimit } from '../lib/length-limit';
  import { router } from '../lib/router.svelte';

  /** Every press that destroys something goes through this question. */
  interface Props {
    title: string;
    text: string;
    /** Asks for the person's password, which is passed to `drop`. */
    asks?: boolean | undefined;
    /** The button's label, for actions that delete nothing. */
    verb?: string;
    /** The action loses nothing. Only then is its button highlighted. */
    isHarmless?: boolean;
    /** It can't be agreed to at the moment. */
    isHeld?: boolean;
    drop: (password: string) => Promise<void>;
    /** Words an error of `drop`. The default leaves out what is meant for operators. */
    describeFailure?: (error: unknown) => string;
    onclose: () => void;
    /** Further fields of its form. */
    children?: Snippet;
  }
  let { title, text, asks = false, verb = 'Delete', isHarmless = false, isHeld = false, drop, describeFailure = describeError, onclose, children }: Props = $props();

  /** The usual limit for the pause within a double click. A second press this soon was meant for what was there before. */
  const DOUBLE_PRESS_MS = 500;

  let isArmed = $state(false);
  let password = $state('');
  let busy = $state(false);
  let failure = $state<string | null>(null);
  const mayAgree = $derived(isArmed && !isHeld && !busy);

  onMount(() => router.addSheet(() => onclose()));
  onMount(() => {
    const timer = setTimeout(() => (isArmed = true), DOUBLE_PRESS_MS);
    return () => clearTimeout(timer);
  });

  /** A held key, and a double click that is slower than usual, answer nothing either. */
  function ignoreRepetition(event: MouseEvent | KeyboardEvent): void {
    const isRepeated = event instanceof KeyboardEvent ? event.repeat && event.key === 'Enter' : event.detail > 1 && event.target instanceof HTMLButtonElement;
    if (!isRepeated) return;
    event.preventDefault();
    event.stopPropagation();
  }

  async function go(event: SubmitEvent): Promise<void> {
    event.preventDefault();
    if (!mayAgree) return;
    busy = true;
    failure = null;
    try {
      await drop(password);
      onclose();
    } catch (error) {
      failure = describeFailure(error);
    } finally {
      busy = false;
    }
  }
</script>

<AlertDialog.Root open onOpenChange={(open) => !open && onclose()}>
  <AlertDialog.Portal>
    <AlertDialog.Overlay class="confirm-overlay" />
    <AlertDialog.Content class="confirm" onclickcapture={ignoreRepetition} onkeydowncapture={ignoreRepetition}>
      <AlertDialog.Title level={2} class="confirm-title">{title}</AlertDialog.Title>
      <AlertDialog.Description class="soft">{text}</AlertDialog.Description>
      <form onsubmit={go}>
        {@render children?.()}
        {#if asks}
          <div>
            <label class="label" for="confirm-password">Your password</label>
            <input id="confirm-password" class="field" type="password" required {@attach lengthLimit(password, 256)} autocomplete="current-password" bind:value={password} />
          </div>
        {/if}
        {#if failure}<p class="failure" role="alert">{failure}</p>{/if}
        <div class="buttons">
          <AlertDialog.Cancel type="button" class="button {isHarmless ? '' : 'primary'}">Cancel</AlertDialog.Cancel>
          <button type="submit" class="button {isHarmless ? 'primary' : 'failure'}" aria-disabled={!mayAgree}>{busy ? 'One moment …' : verb}</button>
        </div>
      </form>
    </AlertDialog.Content>
  </AlertDialog.Portal>
</AlertDialog.Root>

<style>
  :global {
    .confirm-overlay {
      position: fixed;
      inset: 0;
      z-index: 32;
      background: #06100c80;
    }
    .confirm {
      position: fixed;
      left: 50%;
      top: 50%;
      z-index: 33;
      translate: -50% -50%;
      display: grid;
      grid-template-columns: minmax(0, 1fr);
      gap: var(--s3);
      width: min(26rem, calc(100vw - 2rem));
      max-height: calc(100dvh - 2rem);
      overflow-y: auto;
      padding: var(--s5);
      background: var(--panel);
      border: 1px solid var(--line);
      border-top: 4px solid var(--velvet);
      border-radius: var(--round-m);
      box-shadow: var(--shadow);
      outline: none;
    }
    .confirm-title {
      font-size: var(--text-l);
      overflow-wrap: anywhere;
    }
  }
  form {
    display: grid;
    gap: var(--s3);
  }
  .buttons {
    display: flex;
    justify-content: flex-end;
    gap: var(--s2);
    margin-top: var(--s2);
  }
  .failure {
    border-color: currentColor;
  }
</style>
