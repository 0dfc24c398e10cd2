<script lang="ts">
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
      <button type="button" class="button" onclick={onoverwrite}>Save mine over it</button>
      <button type="button" class="button" onclick={ondiscard}>Discard mine</button>
    </div>
    <p class="editor-lead">If you save yours, the other stays under Earlier versions. To keep parts of both, copy them from here into your text first.</p>
  </div>
</Sheet>
