<script lang="ts">
  import type { Snippet } from 'svelte';
  import type { HTMLButtonAttributes } from 'svelte/elements';
  import { ask, type Conversation, client } from '../../lib/api/client';
  import { names } from '../../lib/format';
  import ConfirmButton from '../ConfirmButton.svelte';

  /** Lets an operator end a conversation among characters. */
  let { conversation, ...button }: HTMLButtonAttributes & { conversation: Pick<Conversation, 'id' | 'participants'>; children: Snippet } = $props();
</script>

<ConfirmButton
  {...button}
  question={{ title: `Close the conversation of ${names(conversation.participants)}?`, text: 'It ends for everybody, and can’t be resumed. What was said stays.', verb: 'Close it' }}
  drop={() => ask(client.POST('/api/conversations/{id}/close', { params: { path: { id: conversation.id } } }))}
/>
