<script lang="ts">
  import Frown from '@lucide/svelte/icons/frown';
  import Laugh from '@lucide/svelte/icons/laugh';
  import Meh from '@lucide/svelte/icons/meh';
  import type { Mood } from '../../lib/companions/companions.svelte';

  let { mood }: { mood: Mood } = $props();
  const signs = { happy: Laugh, neutral: Meh, unhappy: Frown };
  const Sign = $derived(signs[mood]);
</script>

<span class="mood {mood}"><Sign size={16} strokeWidth={2.25} aria-hidden="true" />{mood}</span>

<style>
  .mood {
    display: inline-flex;
    align-items: center;
    gap: var(--s1);
    color: var(--ink-soft);
    white-space: nowrap;
  }
  .happy {
    color: var(--good);
  }
  .unhappy {
    color: var(--velvet);
  }
</style>
