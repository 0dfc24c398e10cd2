<script lang="ts">
  import CloudLightning from '@lucide/svelte/icons/cloud-lightning';
  import CloudRain from '@lucide/svelte/icons/cloud-rain';
  import CloudSun from '@lucide/svelte/icons/cloud-sun';
  import Sun from '@lucide/svelte/icons/sun';
  import { moodWord } from '../../lib/format';
  import Face from '../Face.svelte';
  import Speaks from '../world/Speaks.svelte';

  interface Props {
    name: string;
    /** Radius of the face, in pixels. */
    radius: number;
    mood: number | null;
    /** Their line is being read. */
    speaks: boolean;
    away: boolean;
    /** The address of their page. */
    href: string;
  }
  let { name, radius, mood, speaks, away, href }: Props = $props();

  const NAMED_FROM = 22;
  const MOODY_FROM = 20;
  /**
   * Moods are shown as weather icons, since a second face would contradict a portrait that always
   * grins.
   */
  const signs = { cross: CloudLightning, sour: CloudRain, even: null, warm: CloudSun, bright: Sun };
  const word = $derived(moodWord(mood));
  const Sign = $derived(signs[word]);
</script>

<a class={['person', { speaks, away }]} {href} title={name} aria-label="{name}, mood {word}{speaks ? ', speaks' : ''}{away ? ', away' : ''}">
  <span class="portrait">
    <Face {name} size="calc(var(--r) * 2)" />
    {#if Sign && radius >= MOODY_FROM}
      <span class="mood {word}" title="{name} is in a {word} mood"><Sign size={Math.max(13, radius * 0.36)} strokeWidth={2.25} aria-hidden="true" /></span>
    {/if}
    {#if speaks}<Speaks />{/if}
  </span>
  {#if radius >= NAMED_FROM}<span class="name">{name}</span>{/if}
</a>

<style>
  .person {
    position: absolute;
    left: calc(var(--r) * -1);
    top: calc(var(--r) * -1);
    display: grid;
    justify-items: center;
    gap: 3px;
    width: calc(var(--r) * 2);
    border-radius: var(--r);
    text-decoration: none;
  }
  .portrait {
    position: relative;
    border-radius: 50%;
    border: 2px solid var(--panel);
    box-shadow: var(--shadow);
  }
  .person:hover .portrait,
  .person:focus-visible .portrait {
    border-color: var(--brass);
  }
  .speaks .portrait::after {
    content: '';
    position: absolute;
    inset: -5px;
    border-radius: 50%;
    border: 2px solid var(--brass-bright);
  }
  .away .portrait {
    filter: grayscale(1);
    opacity: 0.55;
  }
  .mood {
    position: absolute;
    right: -3px;
    bottom: -3px;
    display: grid;
    place-items: center;
    padding: 2px;
    border-radius: 50%;
    background: var(--panel);
  }
  .mood.cross,
  .mood.sour {
    color: var(--velvet);
  }
  .mood.warm,
  .mood.bright {
    color: var(--good);
  }
  .name {
    max-width: calc(var(--r) * 2 + 3.5rem);
    overflow: hidden;
    text-overflow: ellipsis;
    white-space: nowrap;
    font-size: clamp(0.75rem, calc(var(--r) * 0.34), 1.25rem);
    font-weight: 500;
    line-height: 1.2;
  }
</style>
