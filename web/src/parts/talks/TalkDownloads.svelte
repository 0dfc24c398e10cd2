<script lang="ts">
  /** Downloads what this person has heard in the chat or room with this id. */
  let { id }: { id: string } = $props();
</script>

<div>
  <a class="button small" href="/me/rooms/{id}/export" download>Download this talk</a>
  <a class="button small" href="/me/rooms/{id}/export?format=sillytavern" download>Download for SillyTavern</a>
</div>

<style>
  div {
    display: flex;
    flex-wrap: wrap;
    gap: var(--s2);
  }
</style>
