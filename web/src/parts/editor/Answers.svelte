<script lang="ts">
  import { asTable, below } from '../../lib/editor/document';
  import { getForms, type Option } from '../../lib/editor/forms.svelte';
  import Adder from './Adder.svelte';
  import Field from './Field.svelte';

  // The scripted answers of a table, by question.

  interface Props {
    pointer: string;
    /** The questions that can be added. */
    questions: readonly Option[];
    /** Whether a key of the table belongs here. */
    shows: (question: string) => boolean;
    /** The label of the list from which a question is added. */
    adding: string;
    /** A field has its key as its label and the schema's hint. Otherwise it has its question's label alone. */
    hasHints?: boolean;
  }
  let { pointer, questions, shows, adding, hasHints = true }: Props = $props();

  const id = $props.id();
  const forms = getForms();
  /** The questions whose fields stay while they are empty, in the order in which they were shown. */
  let held = $state.raw<readonly string[]>([]);

  const shown = $derived([...new Set([...held, ...Object.keys(asTable(forms.value(pointer))).filter(shows)])]);

  async function add(question: string): Promise<void> {
    held = [...shown, question];
    await forms.reveal(below(pointer, question));
  }
</script>

<div class="editor-stack" onfocusin={() => (held = shown)}>
  {#each shown as question (question)}
    {const label = $derived(hasHints ? question : (questions.find(({ value }) => value === question)?.label ?? question))}
    <Field pointer={below(pointer, question)} {label} kind="lines" {...hasHints ? {} : { hint: '' }} />
  {/each}
  <div>
    <label class="label" for={id}>{adding}</label>
    <Adder {id} options={questions.filter(({ value }) => !shown.includes(value))} action="Add: {adding}" onadd={add} />
  </div>
</div>
