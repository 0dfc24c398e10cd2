<script lang="ts">
  // Marks a speaker as an AI character, at tables that have both people and characters.
</script>

<span class="soft" title="An AI character">AI</span>

<style>
  span {
    padding-inline: var(--s1);
    border: 1px solid var(--line-strong);
    border-radius: var(--round-s);
    font-size: 0.6875rem;
    font-weight: 500;
    letter-spacing: 0.04em;
    vertical-align: 0.1em;
    white-space: nowrap;
  }
</style>
