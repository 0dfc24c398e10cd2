<script lang="ts">
  import type { World } from '../../lib/api/client';
  import type { Note } from '../../lib/case/case';
  import Confirm from '../Confirm.svelte';

  interface Props {
    world: World;
    name: string;
    notes: readonly Note[];
    /** Gets the id of a note for each of the mystery's questions. */
    onaccuse: (evidence: string[]) => Promise<void>;
    onclose: () => void;
  }
  let { world, name, notes, onaccuse, onclose }: Props = $props();

  const evidence = $state<string[]>([]);
  const questions = $derived(world.mystery?.evidence ?? []);
  const isAboutAccused = ({ text, from }: Note): number => Number(text.includes(name)) * 2 + Number(from === name);
  const sorted = $derived(notes.toReversed().sort((a, b) => isAboutAccused(b) - isAboutAccused(a)));
  const rule = $derived(questions.length > 0 ? 'You win only if your evidence holds. ' : '');
</script>

<Confirm title="Accuse {name}?" text="{rule}Right or wrong, it closes your case and shows the truth." verb="Accuse" drop={() => onaccuse(evidence)} {onclose}>
  {#each questions as question, index (index)}
    <fieldset>
      <legend class="label" dir="auto">{question}</legend>
      <div class="choices">
        {#each sorted as { id, text, secret, exposed } (id)}
          <label>
            <input type="radio" name="evidence-{index}" required onchange={() => (evidence[index] = id)} />
            <span dir="auto">{#if secret}<b>A secret:</b>{:else if exposed}<b>A lie:</b>{/if} {text}</span>
          </label>
        {/each}
      </div>
    </fieldset>
  {/each}
</Confirm>

<style>
  :global(.confirm):has(fieldset) {
    width: min(44rem, calc(100vw - 1rem));
    padding: var(--s4);
  }
  fieldset {
    min-width: 0;
    margin: 0;
    padding: 0;
    border: 0;
  }
  .choices {
    max-height: 26dvh;
    overflow-y: auto;
    border: 1px solid var(--line-strong);
    border-radius: var(--round-s);
    background: var(--paper);
    color: var(--paper-ink);
  }
  label {
    display: flex;
    align-items: baseline;
    gap: var(--s2);
    padding: var(--s2);
    border-bottom: 1px solid #b2cce0;
    font-size: var(--text-s);
    line-height: 1.3;
    overflow-wrap: anywhere;
  }
  label:has(:checked) {
    background: #f6e2b0;
  }
  input {
    flex: none;
    color-scheme: light;
  }
</style>
