<script lang="ts">
  import { asList, asText } from '../../lib/editor/document';
  import { CARD_MIB_MAX, CARD_TYPES, checkSize } from '../../lib/editor/files';
  import { getForms } from '../../lib/editor/forms.svelte';
  import { worldFiles } from '../../lib/editor/requests';
  import Chips from './Chips.svelte';
  import FileButton from './FileButton.svelte';
  import Labelled from './Labelled.svelte';

  // The card and the lorebooks of the character at `at`.
  let { at }: { at: string } = $props();

  const forms = getForms();
  const { draft } = forms;
  const card = $derived(asText(forms.value(`${at}/card`)));
  const lorebooks = $derived(asList(forms.value(`${at}/lorebooks`)).map(asText));

  const fileName = (path: string): string => path.slice(path.lastIndexOf('/') + 1);

  async function attach(kind: 'card' | 'lorebook', file: File): Promise<void> {
    checkSize(file, CARD_MIB_MAX);
    const [entry, name] = [at, forms.value(`${at}/name`)];
    const { path } = await worldFiles.attach(draft.name, kind, file);

    // The cast can be edited during an upload.
    if (forms.value(`${entry}/name`) !== name) throw new Error('The cast changed while it was sent: choose it again.');
    if (kind === 'card') draft.set(`${entry}/card`, path);
    else if (!asList(forms.value(`${entry}/lorebooks`)).includes(path)) draft.change({ op: 'append', pointer: `${entry}/lorebooks`, value: path });
  }

  const removeLorebook = (index: number): void => draft.set(`${at}/lorebooks`, lorebooks.length > 1 ? lorebooks.toSpliced(index, 1) : undefined);
</script>

<Labelled pointer="{at}/card" label={null} hint="A card (PNG, JSON, CHARX or YAML, at most {CARD_MIB_MAX} MiB) says who they are.">
  <Chips labels={card ? [fileName(card)] : []} onremove={() => draft.set(`${at}/card`, undefined)} />
  <div class="editor-row"><FileButton label={card ? 'Choose another card' : 'Choose a card'} accept={CARD_TYPES} take={(file) => attach('card', file)} /></div>
</Labelled>
<Labelled pointer="{at}/lorebooks" label={null} hint="They know these lorebooks (JSON, at most {CARD_MIB_MAX} MiB each) besides the one in their card.">
  <Chips labels={lorebooks.map(fileName)} onremove={removeLorebook} />
  <div class="editor-row"><FileButton label="Add a lorebook" accept=".json" multiple take={(file) => attach('lorebook', file)} /></div>
</Labelled>
