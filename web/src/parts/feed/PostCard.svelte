<script lang="ts">
  import Repeat2 from '@lucide/svelte/icons/repeat-2';
  import { describeError } from '../../lib/api/plain';
  import { questions, type Post } from '../../lib/api/questions';
  import { clock } from '../../lib/clock.svelte';
  import { ago, fullTime, plural } from '../../lib/format';
  import { to } from '../../lib/route';
  import type { Quote } from '../../lib/feed/posts.svelte';
  import Face from '../Face.svelte';
  import Emphasised from '../markdown/Emphasised.svelte';
  import Self from './PostCard.svelte';

  interface Props {
    post: Post;
    world: string;
    /** The post that this one replies to, unless that is shown directly above. */
    quote?: Quote | null;
    /** Its depth in the reply thread. */
    depth?: number;
  }
  let { post, world, quote = null, depth = 0 }: Props = $props();

  /** The deepest level of replies that is shown. */
  const DEPTH_MAX = 3;
  const REPLIES_MAX = 50;
  let open = $state(false);
  let replies = $state.raw<readonly Post[]>([]);
  let failure = $state<string | null>(null);

  const author = $derived(post.kind === 'repost' ? (post.heardFrom ?? post.author) : post.author);
  // A reply to a repost goes to the original.
  const original = $derived(post.kind === 'repost' ? (post.about ?? post.id) : post.id);
  const said = $derived(post.replies);

  $effect(() => {
    // Refetched when their count grows.
    if (open && said > 0) void load(original);
  });

  async function load(id: string): Promise<void> {
    try {
      const { items } = await questions.replies(id, { world, limit: REPLIES_MAX });
      replies = items.toReversed();
      failure = null;
    } catch (error) {
      failure = describeError(error);
    }
  }
</script>

<article class={{ inner: depth > 0 }} aria-label="{post.kind === 'repost' ? `${post.author} passes on ${author}` : author}">
  {#if post.kind === 'repost'}
    <p class="soft passed"><Repeat2 size={16} aria-hidden="true" /><span><a class="from" href={to.feed(world, post.author)}>{post.author}</a> passed this on</span></p>
  {/if}
  <div class="post">
    <Face name={author} size={depth > 0 ? '2rem' : '2.75rem'} />
    <div class="body">
      <p class="head">
        <a class="from" href={to.feed(world, author)}>{author}</a>
        <time class="soft" datetime={post.createdAt} title={fullTime(post.createdAt)}>{ago(post.createdAt, clock.now)}</time>
      </p>
      {#if quote}
        <blockquote class="soft"><span class="hidden-text">In reply to </span><a class="from" href={to.feed(world, quote.author)}>{quote.author}</a> <span class="speech"><Emphasised text={quote.text} /></span></blockquote>
      {/if}
      <p class="speech words"><Emphasised text={post.text} /></p>
      <p class="counts soft figure">
        {#if post.replies > 0 && depth < DEPTH_MAX}
          <button type="button" aria-expanded={open} onclick={() => (open = !open)}>{plural(post.replies, 'reply', 'replies')}</button>
        {:else if post.replies > 0}
          <span>{plural(post.replies, 'reply', 'replies')}</span>
        {/if}
        {#if post.reposts > 0}<span>passed on {post.reposts === 1 ? 'once' : plural(post.reposts, 'time')}</span>{/if}
        {#if post.likes > 0}<span>{plural(post.likes, 'like')}</span>{/if}
      </p>
      {#if open && failure}<p class="failure" role="alert">{failure}</p>{/if}
    </div>
  </div>
  {#if open && replies.length > 0}
    <ul class="replies" aria-label="Replies to {author}">
      {#each replies as reply (reply.id)}
        <li><Self post={reply} {world} depth={depth + 1} /></li>
      {/each}
    </ul>
    {#if post.replies > REPLIES_MAX}<p class="soft earlier">Earlier replies are left out.</p>{/if}
  {/if}
</article>

<style>
  article {
    padding-block: var(--s4);
    border-bottom: 1px solid var(--line);
  }
  .inner {
    padding-block: var(--s2);
    border: 0;
  }
  .passed {
    display: flex;
    align-items: center;
    gap: var(--s2);
    padding: 0 0 var(--s2) 1.75rem;
    font-size: var(--text-s);
  }
  .passed :global(svg) {
    flex: none;
  }
  .post {
    display: grid;
    grid-template-columns: auto minmax(0, 1fr);
    gap: var(--s3);
  }
  .head {
    display: flex;
    flex-wrap: wrap;
    align-items: baseline;
    gap: 0 var(--s3);
    font-size: var(--text-s);
  }
  .from {
    font-weight: 500;
    text-decoration: none;
  }
  .from:hover {
    text-decoration: underline;
  }
  .words {
    font-size: var(--text-m);
    line-height: 1.4;
  }
  blockquote {
    margin: var(--s1) 0 var(--s2);
    padding-left: var(--s3);
    border-left: 2px solid var(--line-strong);
    font-size: var(--text-s);
  }
  .counts {
    display: flex;
    flex-wrap: wrap;
    gap: 0 var(--s4);
    min-height: 1.5rem;
    line-height: 1.5rem;
    font-size: var(--text-s);
  }
  .counts button {
    text-decoration: underline;
    text-underline-offset: 0.2em;
  }
  button:hover {
    color: var(--ink);
  }
  button[aria-expanded='true'] {
    color: var(--brass);
  }
  .replies {
    margin-left: 1.3rem;
    padding-left: var(--s4);
    border-left: 1px solid var(--line);
  }
  .earlier,
  .failure {
    font-size: var(--text-s);
  }
</style>
