<script lang="ts">
  import { Answer } from '../../lib/api/answer.svelte';
  import type { World } from '../../lib/api/client';
  import { CharacterSearch, fetchCreatures } from '../../lib/characters/search.svelte';
  import { hasChat, hasCompanions } from '../../lib/front';
  import { holds } from '../../lib/holds';
  import type { Likeness } from '../../lib/talks/rooms';
  import { worlds } from '../../lib/worlds.svelte';
  import CharacterList from './CharacterList.svelte';
  import CharacterTile from './CharacterTile.svelte';

  interface Props {
    /** The world of the table. Without one, the user chooses among their own characters. */
    world?: World;
    /** Those who have a seat already. */
    seated?: readonly Likeness[];
    /** Only one can be chosen. */
    isSingle?: boolean;
    /** The ids of those who are chosen. */
    chosen: readonly string[];
  }
  let { world, seated = [], isSingle = false, chosen = $bindable() }: Props = $props();

  const PAGE = 12;

  let typed = $state('');
  let tags = $state.raw<string[]>([]);

  const nest = $derived(world && hasCompanions(world) ? world.name : null);
  const scope = $derived(world ? { world: world.name, guests: hasChat(world) } : { own: true });
  const search = new CharacterSearch(() => (nest ? null : { q: typed, tags: tags.join(), limit: PAGE + seated.length, ...scope }));
  const creatures = new Answer(() => (nest ? fetchCreatures(nest) : null));
  const found = $derived(nest ? creatures.value?.filter(({ name }) => holds(name, typed)) : search.found && search.items);
  const items = $derived(found?.filter(({ id }) => !seated.some((member) => (member.companion ?? member.character_id) === id)) ?? []);

  const elsewhere = new CharacterSearch(() => (world && typed.trim() !== '' && found?.length === 0 ? { q: typed, limit: 1 } : null));
  const nobody = $derived.by(() => {
    const [other] = typed.trim() === '' || found?.length !== 0 ? [] : elsewhere.items;
    if (other?.own) return `${other.label} is your own, and can’t join a table in ${world?.title}.`;
    if (other) return `${other.name} lives in ${worlds.named(other.world)?.title ?? 'another world'}, and can’t join this table.`;
    return typed.trim() !== '' ? 'Nobody else matches that.' : world ? 'There is nobody else to bring.' : 'You have no characters yet.';
  });

  function toggle(id: string): void {
    chosen = chosen.includes(id) ? chosen.filter((other) => other !== id) : [...(isSingle ? [] : chosen), id];
  }
</script>

<CharacterList {search} {items} bind:typed bind:tags isCompact>
  {#snippet above()}<p class="soft" role="status">{creatures.failure ?? (!found ? 'One moment …' : items.length === 0 ? nobody : '')}</p>{/snippet}
  {#snippet tile(character)}<CharacterTile {character} isChosen={chosen.includes(character.id)} onchoose={() => toggle(character.id)} />{/snippet}
</CharacterList>
