<script lang="ts">
  const TERMS = 'https://ai.google.dev/gemini-api/terms';
</script>

<p class="soft">
  With a free key, <a href={TERMS} target="_blank" rel="noreferrer">Google’s terms</a> allow it to use your talks to improve its products, and to have people read them.
</p>

<style>
  p {
    font-size: var(--text-xs);
  }
</style>
