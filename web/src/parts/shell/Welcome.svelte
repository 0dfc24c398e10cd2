<script lang="ts">
  import { to } from '../../lib/route';
  import { worlds } from '../../lib/worlds.svelte';

  // What a visitor can do here.
</script>

{#if worlds.takesCards}Watch, talk, or <a href={to.cards()}>bring your cards</a>.{:else}Watch them, or sit down with one.{/if}
