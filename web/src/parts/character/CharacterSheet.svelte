<script lang="ts">
  import { describe, type Message } from '../../lib/api/client';
  import { questions, type CharacterDetail } from '../../lib/api/questions';
  import { ago, moodWord, plural } from '../../lib/format';
  import { clock } from '../../lib/clock.svelte';
  import type { LiveWorld } from '../../lib/world/world.svelte';
  import Face from '../Face.svelte';
  import Line from '../conversations/Line.svelte';
  import Scale from './Scale.svelte';
  import Sheet from '../Sheet.svelte';

  interface Props {
    house: LiveWorld;
    name: string;
    onclose: () => void;
    onmessage: (message: Message) => void;
  }
  let { house, name, onclose, onmessage }: Props = $props();

  const TRAITS = ['openness', 'conscientiousness', 'extraversion', 'agreeableness', 'neuroticism'];
  const RECENT_MAX = 12;
  const member = $derived(house.cast.find((character) => character.name === name));
  let detail = $state.raw<CharacterDetail | null>(null);
  let failure = $state<string | null>(null);

  $effect(() => {
    const slug = member?.slug;
    if (slug === undefined) return;
    let left = false;
    questions.character(house.name, slug).then(
      (found) => !left && (detail = found),
      (error) => !left && (failure = describe(error)),
    );
    return () => (left = true);
  });

  const mood = $derived(detail?.mood ?? house.moods.get(name) ?? null);
  const bonds = $derived([...(detail?.bonds ?? [])].sort((a, b) => Math.abs(b.affinity) - Math.abs(a.affinity)));
  const recent = $derived(
    detail?.recent ?? house.lines.filter((line) => line.from === name || line.to.includes(name)).slice(-RECENT_MAX).reverse(),
  );
  const traits = $derived(TRAITS.flatMap((trait) => {
    const value = member?.traits[trait];
    return value === undefined ? [] : [{ trait, value }];
  }));
</script>

<Sheet
  title={name}
  about={member ? `Mood: ${moodWord(mood)}${member.present ? '' : ', away'}` : 'A guest of the house'}
  {onclose}
>
  {#snippet head()}<Face {name} size="4.5rem" />{/snippet}
  <div class="sheet-parts">
    {#if member?.persona}<p class="speech persona">{member.persona.trim()}</p>{/if}
    {#if member && member.likes.length > 0}
      <p><span class="soft">Likes</span> {member.likes.join(', ')}</p>
    {/if}
    {#if traits.length > 0}
      <section aria-labelledby="traits">
        <h3 id="traits">Character</h3>
        <dl>
          {#each traits as { trait, value } (trait)}
            <dt>{trait}</dt>
            <dd><Scale {value} from={0} to={1} label="{trait} {value}" /></dd>
          {/each}
        </dl>
      </section>
    {/if}
    <section aria-labelledby="bonds">
      <h3 id="bonds">Bonds</h3>
      {#if bonds.length > 0}
        <dl>
          {#each bonds as bond (bond.with)}
            <dt>{bond.with}<span class="soft small">{plural(bond.lines, 'line')}{bond.lastAt ? `, ${ago(bond.lastAt, clock.now)}` : ''}</span></dt>
            <dd><Scale value={bond.affinity} from={-1} to={1} label="{moodWord(bond.affinity)} with {bond.with}" /></dd>
          {/each}
        </dl>
      {:else if failure}
        <p class="soft">Not known: {failure}</p>
      {:else}
        <p class="soft">{detail ? 'They have not talked to anybody yet.' : 'Asking …'}</p>
      {/if}
    </section>
    <section aria-labelledby="recent">
      <h3 id="recent">Said and heard lately</h3>
      {#if recent.length > 0}
        <ol class="lines">
          {#each recent.slice(0, RECENT_MAX) as message (message.id)}<Line {message} {onmessage} />{/each}
        </ol>
      {:else}
        <p class="soft">Nothing yet.</p>
      {/if}
    </section>
  </div>
</Sheet>

<style>
  .sheet-parts {
    display: grid;
    gap: var(--s5);
  }
  .persona {
    font-size: var(--text-m);
    text-wrap: pretty;
  }
  h3 {
    font-size: var(--text-m);
    margin-bottom: var(--s2);
  }
  dl {
    display: grid;
    grid-template-columns: minmax(0, auto) minmax(6rem, 1fr);
    gap: var(--s2) var(--s4);
    align-items: center;
  }
  dt::first-letter {
    text-transform: uppercase;
  }
  .small {
    display: block;
    font-size: var(--text-xs);
  }
</style>
