<script lang="ts">
  import Search from '@lucide/svelte/icons/search';
  import { describe } from '../lib/api/client';
  import { casts } from '../lib/casts.svelte';
  import { plural } from '../lib/format';
  import { askWhoKnows, type Knowledge } from '../lib/knows/trees';
  import { searchWordsOf } from '../lib/knows/words';
  import { feed } from '../lib/live/feed.svelte';
  import { me } from '../lib/me.svelte';
  import { offerPictures } from '../lib/pictures';
  import { to } from '../lib/route';
  import { router } from '../lib/router.svelte';
  import Findings from '../parts/knows/Findings.svelte';
  import WorldHead from '../parts/world/WorldHead.svelte';

  const world = $derived(router.route.view === 'knows' ? router.route.world : '');
  const q = $derived(router.query.get('q')?.trim() ?? '');
  const hasWords = $derived(searchWordsOf(q) !== '');
  /** What an administrator found leaves the page with them. Undefined until it is known who is here. */
  const asker = $derived(me.ready || me.error !== null ? (me.account?.id ?? null) : undefined);
  let typed = $derived(q);
  /** Grows when the same words are asked for again. */
  let round = $state(0);
  let knowledge = $state.raw<Knowledge | null>(null);
  let failure = $state<string | null>(null);

  const outcome = $derived.by(() => {
    if (!hasWords) return 'Type a word or two of something that was said. Gossip is followed in whatever words it was told.';
    if (knowledge === null) return 'Asking around …';
    if (knowledge.lines.length === 0) return 'Nobody knows it: no line has all of these words. Try fewer, or others.';
    const found = `${plural(knowledge.lines.length, 'line')}, known to ${knowledge.witnesses.length}.`;
    return knowledge.complete ? found : `${found} There are more than can be shown: name more words.`;
  });

  offerPictures((name) => casts.picture(world, name));
  feed.leave();

  $effect(() => {
    void [round, asker];
    knowledge = null;
    failure = null;
    if (!hasWords || world === '' || asker === undefined) return;
    let isCurrent = true;
    askWhoKnows(world, q).then(
      (found) => isCurrent && (knowledge = found),
      (error) => isCurrent && (failure = describe(error)),
    );
    return () => (isCurrent = false);
  });

  // Not with every key: a search by an administrator is logged.
  function search(event: SubmitEvent): void {
    event.preventDefault();
    if (typed.trim() === q) round += 1;
    else router.go(to.knows(world, typed.trim()), { stay: true });
  }
</script>

<div class="page">
  <WorldHead {world} title="Who knows it" about="Who has heard something, since when and from whom." beside={{ path: to.bonds(world), title: 'Bonds' }} />
  <div>
    <form role="search" onsubmit={search}>
      <label class="hidden-text" for="q">Words that were said</label>
      <input id="q" type="search" class="field" dir="auto" maxlength="200" placeholder="Words that were said" autocomplete="off" bind:value={typed} />
      <button type="submit" class="button primary"><Search size={18} aria-hidden="true" /> Find</button>
    </form>
    {#if failure}<p class="failure" role="alert">{failure}</p>{:else}<p class="soft" role="status">{outcome}</p>{/if}
  </div>
  {#if knowledge && knowledge.lines.length > 0}
    {#key knowledge}<Findings {knowledge} />{/key}
  {/if}
</div>

<style>
  .page {
    display: grid;
    grid-template-columns: minmax(0, 1fr);
    gap: var(--s5);
    max-width: 72rem;
    margin-inline: auto;
    padding: var(--s5) clamp(var(--s3), 2vw, var(--s6)) var(--s6);
  }
  form {
    display: flex;
    gap: var(--s2);
    max-width: 38rem;
    margin-bottom: var(--s2);
  }
  .failure {
    color: var(--velvet);
  }
</style>
