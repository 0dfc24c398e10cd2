<script lang="ts">
  import { untrack } from 'svelte';
  import { plainly } from '../../lib/api/plain';
  import { to } from '../../lib/route';
  import { router } from '../../lib/router.svelte';
  import { talkList } from '../../lib/talks/list.svelte';
  import { sessions } from '../../lib/talks/sessions';
  import Confirm from '../Confirm.svelte';
  import Sheet from '../Sheet.svelte';

  interface Props {
    /** Ids; the character is null where they are gone. */
    session: string;
    character: string | null;
    name: string;
    onclose: () => void;
  }
  let { session, character, name, onclose }: Props = $props();

  const TITLE_CHARS_MAX = 120;
  let title = $state(untrack(() => talkList().all.find(({ id }) => id === session)?.title ?? ''));
  let failure = $state<string | null>(null);
  let asksFirst = $state(false);

  async function rename(event: SubmitEvent): Promise<void> {
    event.preventDefault();
    try {
      await talkList().rename(session, title.trim());
      onclose();
    } catch (error) {
      failure = plainly(error);
    }
  }

  async function drop(): Promise<void> {
    const id = session;
    await sessions.delete(id);
    talkList().forget(id);
    router.go(to.talks(), { replace: true });
  }
</script>

<Sheet title="This talk" about="With {name}. Nobody else who signs in here reads it." {onclose}>
  <form onsubmit={rename}>
    <label class="label" for="talk-about">What is it about?</label>
    <div class="row">
      <input id="talk-about" class="field" dir="auto" required maxlength={TITLE_CHARS_MAX} autocomplete="off" bind:value={title} />
      <button type="submit" class="button">Save</button>
    </div>
    {#if failure}<p class="danger" role="alert">{failure}</p>{/if}
  </form>
  <div class="row others">
    {#if character}<a class="button" href={to.chatWith(character)}>Begin a new talk</a>{/if}
    <button type="button" class="button danger" onclick={() => (asksFirst = true)}>Delete this talk</button>
  </div>
</Sheet>

{#if asksFirst}<Confirm title="Delete the talk with {name}?" text="Everything said in it goes, for good. Branches keep their copies." {drop} onclose={() => (asksFirst = false)} />{/if}

<style>
  .row {
    display: flex;
    gap: var(--s2);
  }
  .others {
    flex-wrap: wrap;
    margin-top: var(--s5);
    padding-top: var(--s5);
    border-top: 1px solid var(--line);
  }
  .danger {
    color: var(--velvet);
    border-color: currentColor;
  }
</style>
