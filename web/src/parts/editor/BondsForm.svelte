<script lang="ts">
  import { asList, asTable, asText, type Table } from '../../lib/editor/document';
  import { getForms } from '../../lib/editor/forms.svelte';
  import { ABOUT, isAboutOther } from '../../lib/editor/sections';
  import { plural } from '../../lib/format';
  import Answers from './Answers.svelte';
  import Entries from './Entries.svelte';
  import MemberFace from './MemberFace.svelte';
  import Names from './Names.svelte';

  const FRIENDS =
    'Friends travel together, are shown as liked on this character’s page, and stand for #friend# in scripted answers. ' +
    'A character with friends passes facts on only to them.';

  const forms = getForms();

  function describe({ name, friends, answers }: Table): [string, string] {
    const counts = { friend: asList(friends).length, opinion: Object.keys(asTable(answers)).filter(isAboutOther).length };
    const parts = Object.entries(counts).flatMap(([noun, count]) => (count > 0 ? [plural(count, noun)] : []));
    return [asText(name), parts.join(', ')];
  }

  const opinionsOf = (index: number) =>
    forms.cast.toSpliced(index, 1).flatMap(({ name, slug }) => (slug ? [{ value: ABOUT + slug, label: `About ${name}` }] : []));
</script>

<p class="editor-lead">Who is close to whom. How warm they feel towards each other is not set here: it follows from what they say.</p>
<Entries list="/characters" noun="character" {describe}>
  {#snippet icon(index)}<MemberFace {index} />{/snippet}
  {#snippet form(at, index)}
    <Names pointer="{at}/friends" label="Friends" options={forms.characters.toSpliced(index, 1)} hint={FRIENDS} />
    <div>
      <Answers pointer="{at}/answers" questions={opinionsOf(index)} shows={isAboutOther} adding="What they say of another" hasHints={false} />
      <p class="editor-hint">It is their scripted answer when a person asks about the other. For a language model, add it to their description, or to their card if they have one.</p>
    </div>
  {/snippet}
</Entries>
