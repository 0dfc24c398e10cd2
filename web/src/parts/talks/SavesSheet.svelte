<script lang="ts">
  import { to } from '../../lib/route';
  import { router } from '../../lib/router.svelte';
  import { talkList } from '../../lib/talks/list.svelte';
  import Sheet from '../Sheet.svelte';
  import Saves from './Saves.svelte';

  /** The saves of a world with values. `name` says whom the open talk is with. */
  let { world, name, onclose }: { world: string; name: string; onclose: () => void } = $props();

  /** A loaded talk has a new id. */
  const goOn = (inWorld: string, partner: string) => (): void => {
    const talks = talkList().all.filter((talk) => talk.world === inWorld);
    router.go((talks.find((talk) => talk.name === partner) ?? talks[0])?.path ?? to.world(inWorld));
  };
</script>

<Sheet title="Save or load" about="A save holds your values and your talks in this world, except those that another person has joined." {onclose}>
  <Saves {world} onreplaced={goOn(world, name)} />
</Sheet>
