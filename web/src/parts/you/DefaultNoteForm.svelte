<script lang="ts">
  import { untrack } from 'svelte';
  import { describe } from '../../lib/api/client';
  import { lengthLimit } from '../../lib/length-limit';
  import { me } from '../../lib/me.svelte';
  import { NOTE_CHARS_MAX } from '../../lib/talks/details';
  import { setDefaultNote } from '../../lib/you/account';

  let note = $state(untrack(() => me.account?.defaultNote ?? ''));
  /** An unchanged note is not sent, because it may have been changed on another device. */
  let savedNote = untrack(() => note);
  let isSaved = $state(false);
  let failure = $state<string | null>(null);

  async function save(event: SubmitEvent): Promise<void> {
    event.preventDefault();
    failure = null;
    try {
      const typed = note;
      if (typed !== savedNote) await setDefaultNote(typed);
      savedNote = typed;
      isSaved = true;
    } catch (error) {
      failure = describe(error);
    }
  }
</script>

<form onsubmit={save}>
  <label class="label" for="default-note">Author’s note for all your stories</label>
  <textarea id="default-note" class="field" dir="auto" rows="3" {@attach lengthLimit(note, NOTE_CHARS_MAX)} placeholder="Write two paragraphs in the past tense." aria-describedby="default-note-about" bind:value={note} oninput={() => (isSaved = false)}></textarea>
  <p id="default-note-about" class="soft">It applies to your talks with cards that have no note of their own, but not in a game, or while another person listens.</p>
  {#if failure}<p class="failure" role="alert">{failure}</p>{/if}
  <div class="row">
    <button type="submit" class="button">Save the note</button>
    <p class="soft" role="status">{isSaved ? 'Saved.' : ''}</p>
  </div>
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
  textarea {
    padding-block: var(--s2);
  }
  .row {
    display: flex;
    align-items: center;
    gap: var(--s3);
  }
  p {
    font-size: var(--text-s);
  }
</style>
