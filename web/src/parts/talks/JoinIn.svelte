<script lang="ts">
  import { pathOf, press, type JoinTarget } from '../../lib/talks/target';
  import { worlds } from '../../lib/worlds.svelte';

  interface Props {
    /** Nothing is shown if this world has no rooms. */
    world: string;
    target: JoinTarget;
    /** Distinguishes this button from others on the page: "with Ross and Rachel". */
    where: string;
    /** Also shows `where` in the button's visible text. */
    spelled?: boolean;
    look?: 'primary' | 'plain' | 'tiny';
  }
  let { world, target, where, spelled = false, look = 'plain' }: Props = $props();
</script>

{#if worlds.all?.some(({ name, rooms }) => rooms && name === world)}
  <a class="button small join {look}" href={pathOf(target, world)} aria-label="Join in {where}" onclick={() => press(target)}><span>Join in{spelled ? ` ${where}` : ''}</span></a>
{/if}

<style>
  .join:not(.tiny) {
    max-width: 100%;
  }
  span {
    overflow: hidden;
    text-overflow: ellipsis;
  }
  .tiny {
    flex: none;
    min-height: 1.5rem;
    padding-inline: var(--s2);
    border-radius: var(--round-full);
    background: var(--panel);
    font-size: var(--text-xs);
  }
  .button.tiny:hover {
    background: var(--wall);
  }
</style>
