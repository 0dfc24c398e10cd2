<script lang="ts">
  import { count } from '../../lib/format';

  /** Asks how another answer should differ. */
  interface Props {
    text: string;
    /** No answer can be requested just now. */
    isHeld: boolean;
    onsend: (instruction: string) => void;
    onclose: () => void;
  }
  let { text = $bindable(), isHeld, onsend, onclose }: Props = $props();

  /** The server's limit. The field has no `maxlength`, which would silently cut what is pasted. */
  const CHARS_MAX = 1_000;

  const id = $props.id();
  const chars = $derived([...text.trim()].length);
  const isTooLong = $derived(chars > CHARS_MAX);
  const maySend = $derived(chars > 0 && !isTooLong && !isHeld);

  function submit(event: SubmitEvent): void {
    event.preventDefault();
    if (maySend) onsend(text.trim());
  }

  function takeFocus(field: HTMLInputElement): void {
    field.focus();
    field.select();
  }
</script>

<form onsubmit={submit}>
  <input
    class="field"
    dir="auto"
    autocomplete="off"
    enterkeyhint="send"
    placeholder="Shorter, or: she refuses"
    aria-label="Instruction for another answer"
    aria-describedby={id}
    aria-invalid={isTooLong}
    bind:value={text}
    onkeydown={({ key }) => key === 'Escape' && onclose()}
    {@attach takeFocus}
  />
  {#if isTooLong}
    <p {id} class="failure" role="alert">This has {count(chars)} characters, and the limit is {count(CHARS_MAX)}.</p>
  {:else}
    <p {id}>It applies to this one answer.</p>
  {/if}
  <button type="button" class="button small" onclick={onclose}>Cancel</button>
  <button type="submit" class="button small primary" disabled={!maySend}>Answer again</button>
</form>

<style>
  form {
    display: flex;
    flex: 1 1 100%;
    flex-wrap: wrap;
    align-items: center;
    justify-content: end;
    gap: var(--s2);
    margin-top: var(--s1);
  }
  input {
    width: 100%;
    color: var(--ink);
    font-size: var(--text-m);
  }
  p {
    flex: 1 1 14rem;
  }
</style>
