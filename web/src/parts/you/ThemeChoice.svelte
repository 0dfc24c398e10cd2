<script lang="ts">
  import { theme, type Scheme } from '../../lib/theme.svelte';

  const NAMES: Record<Scheme, string> = { system: 'Match device', light: 'Light', dark: 'Dark' };
</script>

<fieldset>
  <legend class="hidden-text">Theme</legend>
  {#each Object.entries(NAMES) as [scheme, name] (scheme)}
    <label><input type="radio" name="scheme" checked={theme.scheme === scheme} onchange={() => theme.choose(scheme as Scheme)} /> {name}</label>
  {/each}
</fieldset>

<style>
  fieldset,
  label {
    position: relative;
    display: flex;
    flex-wrap: wrap;
    align-items: center;
    gap: var(--s2);
  }
  label {
    min-height: 2.5rem;
    padding-inline: var(--s3) var(--s4);
    border: 1px solid var(--line-strong);
    border-radius: var(--round-full);
    cursor: pointer;
  }
  label:has(:checked) {
    border-color: var(--brass);
    background: color-mix(in srgb, var(--brass) 14%, transparent);
  }
  input {
    margin: 0;
    accent-color: var(--action);
  }
</style>
