<script lang="ts">
  import UserPlus from '@lucide/svelte/icons/user-plus';
  import { describeError } from '../../lib/api/plain';
  import { to } from '../../lib/route';
  import { router } from '../../lib/router.svelte';
  import type { ChatTalk } from '../../lib/talks/chat.svelte';
  import type { Company } from '../../lib/talks/company';
  import { talkList } from '../../lib/talks/list.svelte';
  import { sessions } from '../../lib/talks/sessions';
  import Confirm from '../Confirm.svelte';
  import ChatFiles from './ChatFiles.svelte';
  import BringCharacters from './seats/BringCharacters.svelte';

  /**
   * Actions for a talk for two: turn it into a table for several, begin a new talk, or delete it.
   */
  let { talk, company }: { talk: ChatTalk; company: Company } = $props();

  let isBusy = $state(false);
  let failure = $state<string | null>(null);
  let isConfirmingDelete = $state(false);

  const { name, world } = $derived(company);
  /** Null if the character no longer exists. */
  const character = $derived(talk.state === 'ended' ? null : company.character);

  async function attempt(act: () => Promise<void>): Promise<void> {
    isBusy = true;
    failure = null;
    try {
      await act();
    } catch (error) {
      failure = describeError(error);
    } finally {
      isBusy = false;
    }
  }

  async function drop(id: string): Promise<void> {
    await sessions.delete(id);
    talkList().forget(id);
    router.go(to.talks(), { replace: true });
  }
</script>

{#if character && world?.rooms}
  <section>
    <h3>More at the table</h3>
    <p class="soft">The talk goes on as a table for several. Whoever joins knows nothing of what was said before, unless you share the story. {name} goes without them only while another person listens.</p>
    <button type="button" class="button small" disabled={isBusy} onclick={() => attempt(() => talk.invite())}><UserPlus size={16} aria-hidden="true" /> Invite a person</button>
    <!-- Adding the first newcomer turns the talk into a room, which closes this sheet. -->
    <BringCharacters {talk} {world} seated={[{ name, role: 'ai', character: character.slug, character_id: character.id }]} isSingle />
  </section>
{/if}
<section>
  <h3>As a file</h3>
  <ChatFiles {talk} {name} />
</section>
<section>
  {#if failure}<p class="danger" role="alert">{failure}</p>{/if}
  {#if character && talk.session !== null}<a class="button" href={to.chatWith(character.id)}>Begin a new talk</a>{/if}
  {#if talk.session !== null}<button type="button" class="button danger" onclick={() => (isConfirmingDelete = true)}>Delete this talk</button>{/if}
</section>

{#if isConfirmingDelete && talk.session !== null}
  {const session = $derived(talk.session)}
  <Confirm title="Delete the talk with {name}?" text="Everything said in it is deleted permanently. Branches keep their copies." drop={() => drop(session)} onclose={() => (isConfirmingDelete = false)} />
{/if}

<style>
  section {
    display: grid;
    grid-template-columns: minmax(0, 1fr);
    gap: var(--s2);
    margin-top: var(--s5);
    padding-top: var(--s4);
    border-top: 1px solid var(--line);
  }
  h3 {
    font-size: var(--text-m);
  }
  p {
    font-size: var(--text-s);
  }
  .button {
    justify-self: start;
  }
  .danger {
    color: var(--velvet);
    border-color: currentColor;
  }
</style>
