<script lang="ts">
  /** All of them, as a sentence lists them. Each keeps its own direction of writing. */
  let { names }: { names: readonly string[] } = $props();
</script>

{#each names as name, at (at)}{at === 0 ? '' : at === names.length - 1 ? ' and ' : ', '}<bdi>{name}</bdi>{:else}nobody{/each}

<style>
  bdi {
    overflow-wrap: anywhere;
  }
</style>
