<script lang="ts">
  import { Answer } from '../../lib/api/answer.svelte';
  import type { CardText } from '../../lib/characters/card';
  import { asText } from '../../lib/editor/document';
  import { getForms } from '../../lib/editor/forms.svelte';
  import { worldFiles } from '../../lib/editor/requests';
  import Field from './Field.svelte';
  import Override from './Override.svelte';
  import WorldCardSheet from './WorldCardSheet.svelte';

  // The description and the greeting of the character at `at`, which come from their card if they have one.
  let { at }: { at: string } = $props();

  const forms = getForms();
  const { draft } = forms;
  const world = draft.name;

  const path = $derived(asText(forms.value(`${at}/card`)));
  const card = new Answer(() => (path ? worldFiles.readCard(world, path) : null), { keeps: true });
  let isEditing = $state(false);

  async function onsave(text: CardText): Promise<void> {
    const copy = await worldFiles.editCard(world, path, text);
    card.value = text;
    draft.set(`${at}/card`, copy.path);
  }
</script>

{#if !path}
  <Field pointer="{at}/persona" label="Description" kind="text" />
  <Field pointer="{at}/greeting" label="Greeting" kind="text" hint="What they say first." />
{:else if card.value}
  {const { description, personality, greeting } = $derived(card.value)}
  <div class="editor-row">
    <button type="button" class="button small primary" onclick={() => (isEditing = true)}>Edit the card</button>
    <p class="editor-lead">Their card says who they are.</p>
  </div>
  <Override pointer="{at}/persona" label="Description" part="description and personality" original={`${description}\n\n${personality}`.trim()} />
  <Override pointer="{at}/greeting" label="Greeting" part="greeting" original={greeting} />
  {#if isEditing}<WorldCardSheet name={asText(forms.value(`${at}/name`))} stored={card.value} {onsave} onclose={() => (isEditing = false)} />{/if}
{:else}
  <p class={card.failure ? 'editor-failure' : 'editor-lead'} role="status">{card.failure ?? 'Reading their card …'}</p>
{/if}
