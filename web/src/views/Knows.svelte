<script lang="ts">
  import Search from '@lucide/svelte/icons/search';
  import { Answer } from '../lib/api/answer.svelte';
  import type { World } from '../lib/api/client';
  import { plural } from '../lib/format';
  import { fetchWhoKnows } from '../lib/knows/trees';
  import { searchWordsOf } from '../lib/knows/words';
  import { me } from '../lib/me.svelte';
  import { to } from '../lib/route';
  import { router } from '../lib/router.svelte';
  import Findings from '../parts/knows/Findings.svelte';
  import TabHead from '../parts/world/TabHead.svelte';

  let { world }: { world: World } = $props();

  const at = $derived(world.name);
  const q = $derived(router.query.get('q')?.trim() ?? '');
  const hasWords = $derived(searchWordsOf(q) !== '');
  /** An administrator's results are cleared when they sign out. Undefined until the user is known. */
  const asker = $derived(me.ready || me.error !== null ? (me.account?.id ?? null) : undefined);
  let typed = $derived(q);
  const answer = new Answer(() => (asker !== undefined && hasWords ? fetchWhoKnows(at, q) : null));
  const { value: knowledge, failure } = $derived(answer);

  const outcome = $derived.by(() => {
    if (!hasWords) return 'Type a word or two of something that was said. Gossip is traced even if it was retold in other words.';
    if (knowledge === null) return 'Asking around …';
    if (knowledge.lines.length === 0) return 'Nobody knows it: no line or scene has all of these words. Try fewer, or others.';
    const found = `${plural(knowledge.lines.length, 'line')}, known to ${knowledge.witnesses.length}.`;
    return knowledge.complete ? found : `${found} Not everything was read, so some may have known it earlier.`;
  });

  // Don't search on every keystroke: an administrator's searches are logged.
  function search(event: SubmitEvent): void {
    event.preventDefault();
    if (typed.trim() === q) answer.again();
    else router.go(to.knows(at, typed.trim()), { stay: true });
  }
</script>

<div class="page">
  <TabHead {world} section="Who knows it" about="Who has heard something, since when and from whom." />
  <div class="asking">
    <form role="search" onsubmit={search}>
      <label class="hidden-text" for="q">Words that were said</label>
      <input id="q" type="search" class="field" dir="auto" placeholder="Words that were said" autocomplete="off" bind:value={typed} />
      <button type="submit" class="button primary"><Search size={18} aria-hidden="true" /> Find</button>
    </form>
    {#if failure}<p class="failure" role="alert">{failure}</p>{:else}<p class="soft" role="status">{outcome}</p>{/if}
  </div>
  {#if knowledge && knowledge.lines.length > 0}
    {#key knowledge}<Findings {knowledge} />{/key}
  {/if}
</div>

<style>
  .asking {
    padding-bottom: var(--s5);
  }
  form {
    display: flex;
    gap: var(--s2);
    max-width: 38rem;
    margin-bottom: var(--s2);
  }
</style>
