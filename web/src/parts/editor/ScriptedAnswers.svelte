<script lang="ts">
  import { asTable, below } from '../../lib/editor/document';
  import { getForms } from '../../lib/editor/forms.svelte';
  import { isAboutOther } from '../../lib/editor/sections';
  import Answers from './Answers.svelte';
  import Fold from './Fold.svelte';

  // What one character, or everybody, answers a person when no language model speaks.
  let { pointer, title }: { pointer: string; title: string } = $props();

  const forms = getForms();
  const own = $derived(Object.keys(asTable(forms.value('/questions'))));
  const shared = $derived(forms.hint(pointer).keys.filter((key) => !own.includes(key)));
  const questions = $derived([
    ...own.map((key) => ({ value: key, label: key })),
    ...shared.map((key) => ({ value: key, label: `${key}: ${forms.hint(below(pointer, key)).description.slice(0, 50)}` })),
  ]);

  /** What one character says of another is edited under Bonds. */
  const shows = (question: string): boolean => pointer === '/answers' || !isAboutOther(question);
</script>

<Fold {title} pointers={[pointer]}>
  <p class="editor-lead">They are used when no language model speaks. Write one answer on each line; #me# is the character, and #you# the person.</p>
  <Answers {pointer} {questions} {shows} adding="Another question" />
</Fold>
