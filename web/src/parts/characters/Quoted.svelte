<script lang="ts">
  // A text that can be read and copied, but not changed.
  let { label, text }: { label: string; text: string } = $props();
</script>

<label><span class="label">{label}</span><textarea class="field" dir="auto" rows="4" readonly value={text}></textarea></label>

<style>
  textarea {
    field-sizing: content;
    max-height: 10rem;
    background: var(--panel-deep);
    border-color: var(--line);
    font-size: var(--text-s);
  }
</style>
