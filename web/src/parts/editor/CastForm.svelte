<script lang="ts">
  import { asText, type Table } from '../../lib/editor/document';
  import { CARD_MIB_MAX, CARD_TYPES, checkSize } from '../../lib/editor/files';
  import { getForms } from '../../lib/editor/forms.svelte';
  import { worldFiles } from '../../lib/editor/requests';
  import CardFiles from './CardFiles.svelte';
  import CardTexts from './CardTexts.svelte';
  import Choice from './Choice.svelte';
  import Entries from './Entries.svelte';
  import Field from './Field.svelte';
  import FileButton from './FileButton.svelte';
  import Fold from './Fold.svelte';
  import FromCharacters from './FromCharacters.svelte';
  import MemberFace from './MemberFace.svelte';
  import Names from './Names.svelte';
  import Picture from './Picture.svelte';
  import ScriptedAnswers from './ScriptedAnswers.svelte';

  const TRAITS = ['Openness', 'Conscientiousness', 'Extraversion', 'Agreeableness', 'Neuroticism'];
  const STYLES = [
    { value: 'line', label: 'Brief, in spoken words' },
    { value: 'roleplay', label: 'With paragraphs and actions' },
  ];

  const forms = getForms();

  const describe = ({ name, about, persona, card }: Table) => [asText(name), asText(about || persona).slice(0, 120) || (card ? 'From a card' : '')] as const;

  async function addFromCard(file: File): Promise<void> {
    checkSize(file, CARD_MIB_MAX);
    const { name, path } = await worldFiles.attach(forms.draft.name, 'card', file);
    forms.draft.change({ op: 'append', pointer: '/characters', value: { name: forms.freeName('/characters', name ?? file.name), card: path } });
  }
</script>

<Entries list="/characters" noun="character" {describe} fresh={() => ({ name: forms.freeName('/characters', 'New character') })}>
  {#snippet icon(index)}<MemberFace {index} />{/snippet}
  {#snippet tools()}<FromCharacters label="Add from your characters" take={addFromCard} /><FileButton label="Add from files" accept={CARD_TYPES} multiple take={addFromCard} />{/snippet}
  {#snippet form(at, index)}
    <Field pointer="{at}/name" label="Name" hint="" isRequired />
    <CardTexts {at} />
    <Field pointer="{at}/about" label="About" kind="text" hint="Who they are, for visitors. Without it, a world that anybody may enter shows the description, or a card’s notes." />
    <Field pointer="{at}/wants" label="Wants" />
    <Picture {index} />

    <Fold title="Likes and traits" pointers={['likes', 'dislikes', 'catchphrases', 'life', 'traits'].map((key) => `${at}/${key}`)}>
      <div class="editor-pair">
        <Field pointer="{at}/likes" label="Likes" kind="lines" />
        <Field pointer="{at}/dislikes" label="Dislikes" kind="lines" />
      </div>
      <Field pointer="{at}/catchphrases" label="Catchphrases" kind="lines" />
      <Field pointer="{at}/life" label="Life" kind="text" hint="The facts of their life in brief. A language model gets this in place of their scripted answers." />
      <div class="editor-pair">
        {#each TRAITS as trait (trait)}<Field pointer="{at}/traits/{trait.toLowerCase()}" label={trait} kind="number" />{/each}
      </div>
    </Fold>
    <Fold title="Way of speaking, home and groups" pointers={['dialect', 'style', 'place', 'haunts', 'groups'].map((key) => `${at}/${key}`)}>
      <div class="editor-pair">
        <Choice pointer="{at}/dialect" label="Who writes their lines" options={forms.dialects} none="The world’s only one" hint="One of the scripts or language models that the world’s text sets up." />
        <Choice pointer="{at}/style" label="Style" options={STYLES} none="Whichever suits them" hint="How a language model writes their lines to people." />
      </div>
      <Choice pointer="{at}/place" label="Home" options={forms.places} none="None" hint="Where they live and start. Add places under Places." />
      {#if forms.places.length > 0}<Names pointer="{at}/haunts" label="Favourite places" options={forms.places} hint="Places that they like to go to." />{/if}
      <Field pointer="{at}/groups" label="Groups" kind="lines" />
    </Fold>
    <Fold title="Card and lorebooks" pointers={[`${at}/card`, `${at}/lorebooks`]}><CardFiles {at} /></Fold>
    <ScriptedAnswers pointer="{at}/answers" title="Scripted answers" />
  {/snippet}
</Entries>
