<script lang="ts">
  import ConfirmButton from '../ConfirmButton.svelte';
  import Sheet from '../Sheet.svelte';
  import Comparison from './Comparison.svelte';

  interface Props {
    own: string;
    theirs: string;
    onoverwrite: () => void;
    ondiscard: () => void;
    onclose: () => void;
  }
  let { own, theirs, onoverwrite, ondiscard, onclose }: Props = $props();
</script>

<Sheet title="The file was changed meanwhile" about="This is the other version. Yours is still in the editor, and has not been saved." {onclose}>
  <div class="editor-stack">
    <Comparison text={theirs} {own} label="The other text" />
    <div class="editor-row">
      <ConfirmButton class="button" question={{ title: 'Replace the other version?', text: 'It stays under Earlier versions.', verb: 'Replace' }} drop={onoverwrite}>Save mine over it</ConfirmButton>
      <ConfirmButton class="button" question={{ title: 'Discard your changes?', text: 'They are deleted, and the editor shows the other version.', verb: 'Discard' }} drop={ondiscard}>Discard mine</ConfirmButton>
    </div>
    <p class="editor-lead">To keep parts of both, copy them from here into your text first.</p>
  </div>
</Sheet>
