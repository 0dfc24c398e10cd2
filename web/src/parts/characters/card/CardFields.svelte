<script lang="ts">
  import { tokensOf } from '../../../lib/characters/lore';
  import { plural } from '../../../lib/format';
  import type { CardText } from '../../../lib/characters/card';
  import Fold from '../../Fold.svelte';
  import Greetings from './Greetings.svelte';
  import ListField from './ListField.svelte';
  import Lorebook from './Lorebook.svelte';
  import TextField from './TextField.svelte';

  /** The texts of a card, whether it is a person's own or belongs to a world. */
  let { text = $bindable(), needsDescription = false }: { text: CardText; needsDescription?: boolean } = $props();

  const greetings = $derived(text.alternate_greetings.length + text.group_greetings.length);
</script>

<TextField
  label="Description: who they are, and how they talk"
  about={`About ${plural(tokensOf(text.description), 'token')}. {{char}} stands for their name, and {{user}} for that of whoever talks with them.`}
  rows={6}
  required={needsDescription}
  bind:value={text.description}
/>
<TextField label="Greeting: what they say first" placeholder="They wait for you to begin" bind:value={text.greeting} />
<TextField
  label="What everybody knows of them"
  about="One sentence for visitors, and for the other characters at a table. Those know nothing else, so leave secrets out."
  rows={2}
  bind:value={() => text.about ?? '', (about) => (text.about = about)}
/>
{#if text.tags}<ListField label="Tags" bind:items={text.tags} />{/if}
<div>
  <Fold title="Personality, scenario and examples">
    <TextField label="Personality" bind:value={text.personality} />
    <TextField label="Scenario" bind:value={text.scenario} />
    <TextField label="Example dialogue" about={'Begin each example with <START>, and each line with {{char}}: or {{user}}:'} rows={6} bind:value={text.examples} />
  </Fold>
  <Fold title="Other greetings" aside={greetings > 0 ? plural(greetings, 'greeting') : ''}>
    <Greetings label="Other greeting" bind:all={text.alternate_greetings} />
    <Greetings label="Group greeting" bind:all={text.group_greetings} />
  </Fold>
  <Fold title="Lorebook" aside={text.lore.length > 0 ? plural(text.lore.length, 'entry', 'entries') : ''}>
    <Lorebook bind:entries={text.lore} />
  </Fold>
  <Fold title="Instructions and notes">
    <TextField label="System prompt" about="It replaces the model’s usual instructions." bind:value={text.instructions} />
    <TextField label="Post-history instructions" about="The model reads them last, before every answer." bind:value={text.closing_instructions} />
    <TextField label="Character’s note" about="The model reads it among the latest lines." bind:value={() => text.note ?? '', (note) => (text.note = note)} />
    <TextField label="Nickname" about={'If there is one, {{char}} stands for it instead of the name.'} rows={1} bind:value={text.nickname} />
    <TextField label="Creator" rows={1} bind:value={() => text.creator ?? '', (creator) => (text.creator = creator)} />
    <TextField label="Creator’s notes" about="They are for people. No model reads them." bind:value={text.creator_notes} />
  </Fold>
</div>
