<script lang="ts">
  import Moon from '@lucide/svelte/icons/moon';
  import Sun from '@lucide/svelte/icons/sun';
  import SunMoon from '@lucide/svelte/icons/sun-moon';
  import { theme } from '../../lib/theme.svelte';

  const looks = {
    system: { Icon: SunMoon, name: 'as on this device' },
    light: { Icon: Sun, name: 'light' },
    dark: { Icon: Moon, name: 'dark' },
  };
  const look = $derived(looks[theme.scheme]);
</script>

<button
  type="button"
  class="icon-button"
  aria-label="Colours: {look.name}. Change"
  title="Colours: {look.name}"
  onclick={() => theme.next()}
>
  <look.Icon size={20} strokeWidth={1.75} aria-hidden="true" />
</button>
