<script lang="ts">
  /** The number of problems behind a tab or a closed entry. */
  let { count }: { count: number } = $props();
</script>

{#if count > 0}<b class="figure"><span class="hidden-text">,&nbsp;</span>{count}<span class="hidden-text">&nbsp;{count === 1 ? 'problem' : 'problems'}</span></b>{/if}

<style>
  b {
    position: relative;
    flex: none;
    min-width: 1.5em;
    padding-inline: var(--s1);
    background: var(--velvet);
    border-radius: var(--round-full);
    color: var(--panel);
    font-size: var(--text-xs);
    font-weight: 600;
    line-height: 1.5;
    text-align: center;
  }
</style>
