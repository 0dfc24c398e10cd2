<script lang="ts">
  import type { Persona } from '../../../lib/you/personas.svelte';
  import Face from '../../Face.svelte';

  let { persona, size }: { persona: Persona; size: string } = $props();
</script>

<Face name={persona.name} {size} picture={() => persona.picture} />
