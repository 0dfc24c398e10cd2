<script lang="ts">
  /** Lists the names as in a sentence: "A, B and C". Each name keeps its own writing direction. */
  let { names }: { names: readonly string[] } = $props();
</script>

{#each names as name, at (at)}{at === 0 ? '' : at === names.length - 1 ? ' and ' : ', '}<bdi>{name}</bdi>{:else}nobody{/each}

<style>
  bdi {
    overflow-wrap: anywhere;
  }
</style>
