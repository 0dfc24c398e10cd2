<script lang="ts">
  interface Props {
    label: string;
    /** It changes only when the user types, so an untouched text keeps its own line ends. */
    value: string;
    about?: string;
    rows?: number;
    required?: boolean;
    placeholder?: string;
  }
  let { label, value = $bindable(), about, rows = 3, required = false, placeholder }: Props = $props();

  const id = $props.id();
</script>

<div>
  <label class="label" for={id}>{label}</label>
  <textarea {id} class="field" dir="auto" {rows} {required} {placeholder} aria-describedby={about && `${id}-about`} bind:value></textarea>
  {#if about}<p id="{id}-about" class="soft">{about}</p>{/if}
</div>

<style>
  p {
    font-size: var(--text-s);
  }
</style>
