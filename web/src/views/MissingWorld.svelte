<script lang="ts">
  import { describe } from '../lib/api/client';
  import { bundled } from '../lib/bundled.svelte';
  import EditLink from '../parts/editor/EditLink.svelte';
  import Notice from '../parts/Notice.svelte';

  // The address of a world that doesn't run. Only the operator learns whether it is closed or unknown.
  let { name }: { name: string } = $props();

  let failure = $state<string | null>(null);
  const closed = $derived(bundled.all.find((world) => world.name === name));

  bundled.watch();

  const open = (): Promise<void> =>
    bundled.open(name).catch((error: unknown) => {
      failure = describe(error);
    });
</script>

{#if closed}
  <Notice level={1} title="{closed.title} is closed" text={failure ?? 'Everything in it is kept.'} action="Open {closed.title}" onaction={open}><EditLink world={name} /></Notice>
{:else}
  <Notice level={1} title="There is no such world" text="Perhaps its name was mistyped, or it is closed. Talks in a closed world are kept." />
{/if}
