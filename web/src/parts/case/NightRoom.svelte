<script lang="ts">
  const PANELS = [20, 160, 300, 440, 580, 720, 860];
  const WINDOWS = [200, 500, 800];
  const LAMPS = [350, 650];
</script>

<!-- A panelled room with the night outside, and an outline in chalk. -->
<svg viewBox="0 0 1000 640" preserveAspectRatio="xMidYMid slice" aria-hidden="true">
  <path class="wood" d="M0 300h1000v130H0Z" />
  {#each PANELS as x (x)}<path class="groove" d="M{x} 322h120v86H{x}Z" />{/each}
  <path class="boards" d="M0 430h1000v210H0Z" />
  <path class="groove" d="M0 462h1000M0 506h1000M0 564h1000M140 430 20 640M860 430l120 210" />
  {#each WINDOWS as x (x)}
    <g transform="translate({x})">
      <path class="night" d="M-78 270V118a78 78 0 0 1 156 0v152Z" />
      <path class="sea" d="M-78 208q20-8 39 0t39 0 39 0 39 0v62H-78Z" />
      <path class="rain" d="m-52 98-8 22M-20 150l-8 22M40 160l-8 22M62 124l-8 22M-50 170l-8 22M-14 66l-8 22M-56 230h30M14 244h40" />
      <path class="sash" d="M-78 270V118a78 78 0 0 1 156 0v152ZM0 40v230M-78 140H78" />
      <path class="curtain" d="M-112 22h62c0 90-20 150-44 178l10 92h-28ZM112 22H50c0 90 20 150 44 178l-10 92h28Z" />
      <path class="rod" d="M-122 22h244M-112 200h18M112 200H94" />
    </g>
  {/each}
  <path class="moon" d="M530 76a22 22 0 1 0 22 34 24 24 0 0 1-22-34Z" />
  {#each LAMPS as x (x)}
    <circle class="glow" cx={x} cy="140" r="46" />
    <path class="rod" d="M{x} 150v30" />
    <path class="moon" d="M{x - 10} 124h20l8 28h-36Z" />
  {/each}
  <ellipse class="rug" cx="500" cy="548" rx="330" ry="72" />
  <ellipse class="hem" cx="500" cy="548" rx="306" ry="60" />
  <path class="chalk" d="M392 536c-20-18-62-8-58 10s44 22 60 6l22 8-24 22c-4 10 14 12 22 6l38-24 70 2 52 22 74-2c12-6 4-14-6-14l-56-2-34-20 44-10 62 6c14-2 14-12 2-15l-70-10-66 10-70-2-14-12 30-6c6-8-6-11-16-10l-44 10 6 20Z" />
</svg>

<style>
  svg {
    position: absolute;
    inset: 0;
    width: 100%;
    height: 100%;
    fill: none;
    stroke-linecap: round;
    stroke-linejoin: round;
  }
  .wood {
    fill: light-dark(#b8936a, #33231a);
  }
  .boards {
    fill: light-dark(#dcc3a0, #241811);
  }
  .groove {
    stroke: light-dark(#8c6a4566, #5a4128);
    stroke-width: 2;
  }
  .night {
    fill: #22365c;
  }
  .sea {
    fill: #16263f;
  }
  .rain {
    stroke: #b2cce077;
    stroke-width: 2;
  }
  .sash {
    stroke: light-dark(#fffaf0, #6d7f7c);
    stroke-width: 6;
  }
  .curtain,
  .rug {
    fill: light-dark(#8f2f3a, #57202a);
  }
  .rod,
  .hem {
    stroke: var(--brass-bright);
    stroke-width: 5;
  }
  .hem {
    stroke-width: 2;
    stroke-dasharray: 2 9;
  }
  .moon {
    fill: #f6dd96;
  }
  .glow {
    fill: var(--glow);
    opacity: 0.2;
  }
  .chalk {
    stroke: #fffaf0;
    stroke-width: 3.5;
  }
</style>
