// Hair, beards and hats. Hair has a part behind the head and one before it.

import { bumpy, darker, GOLD, line, mirrored, oval, pair, RED, shape, WHITE, wash } from './ink.mjs';

const PARTED = 'M28 50C22 26 34 16 50 16S78 26 72 50C69 40 58 36 50 26C42 36 31 40 28 50Z';
const SWEPT = 'M28 52C21 26 34 16 50 16S79 26 72 52C70 42 66 36 61 28C52 38 36 38 28 52Z';
const FRINGE = 'M28 50C22 26 34 16 50 16S78 26 72 50L68 38Q50 35 32 38Z';
const TIED = 'M29 46C24 26 36 18 50 18S76 26 71 46C68 36 60 31 50 30C40 31 32 36 29 46Z';
const LONG = 'M26 44C24 10 76 10 74 44C75 60 80 74 78 88H22C20 74 25 60 26 44Z';
const BOB = 'M25 44C24 10 76 10 75 44C77 56 80 66 72 73H28C20 66 23 56 25 44Z';
const plait = (x) => [66, 74, 82, 90].map((y, i) => oval(x + (x < 50 ? -i : i) * 0.6, y, 4.5, 5)).join('');

export const HAIR = {
  short: { front: 'M29 46C23 25 34 16 50 16C68 14 78 26 71 46L66 31C56 36 44 35 37 30Z', strands: 'M37 30Q39 23 45 20' },
  crop: { front: 'M29 45C25 26 36 19 50 19S75 26 71 45L66 32Q50 28 34 32Z' },
  slick: { front: 'M29 46C23 24 36 16 50 16S77 24 71 46L65 29Q57 28 50 32Q43 28 35 29Z', strands: 'M42 26Q42 21 46 19M58 26Q58 21 54 19M50 28V21' },
  quiff: { front: 'M29 46C24 32 26 24 32 21C34 10 50 8 68 12L65 17C76 22 75 34 71 46L66 31Q50 33 36 29Z', strands: 'M38 24Q44 15 56 15' },
  messy: { front: 'M29 48L23 36L27 33L23 24L32 23L33 14L42 17L49 9L55 16L66 12L67 21L77 23L73 31L78 36L71 48L66 33L61 38L57 30L47 36L45 31L37 38L35 33Z' },
  spiky: { front: 'M29 46L25 28L32 28L31 16L40 21L44 10L51 19L59 10L61 21L71 16L68 28L75 29L71 46L66 31L58 33L50 29L42 33L34 31Z' },
  mop: { front: 'M28 50C19 26 34 15 50 15S81 26 72 50L68 37L62 39L59 33L52 38L47 32L40 39L36 35Z' },
  bowl: { front: 'M28 46C22 24 36 17 50 17S78 24 72 46L68 35H32Z', strands: 'M42 35V29M56 35V28' },
  curls: { front: 'M29 46C21 42 21 33 26 30C23 21 31 15 37 17C40 9 51 10 54 14C61 9 71 15 69 21C78 22 80 32 75 36C78 41 75 45 71 46L67 35C62 38 57 35 56 32C52 37 45 36 43 32C40 36 35 36 33 35Z' },
  coils: { back: bumpy(50, 33, 24, 19, 14), front: 'M29 44C26 16 74 16 71 44L66 32Q50 28 34 32Z', isOneMass: true },
  bushy: { back: bumpy(50, 49, 32, 34, 13), front: PARTED, isOneMass: true },
  cloud: { back: bumpy(50, 40, 27, 23, 12), front: TIED, isOneMass: true },
  thin: { front: 'M29 48C25 38 27 29 35 25L33 40ZM71 48C75 38 73 29 65 25L67 40Z', strands: 'M43 24Q49 17 58 21M46 26Q52 21 58 25' },
  bald: {},
  long: { back: LONG, front: PARTED },
  sleek: { back: LONG, front: FRINGE },
  waves: { back: 'M26 42C24 10 76 10 74 42C82 52 73 60 81 70C85 80 78 86 74 90H26C22 86 15 80 19 70C27 60 18 52 26 42Z', front: SWEPT },
  bob: { back: BOB, front: SWEPT },
  page: { back: BOB, front: FRINGE },
  bun: { back: oval(50, 15, 10, 8), front: TIED, strands: 'M50 30V21' },
  tail: { back: 'M62 20C80 10 90 30 84 48C82 58 84 64 86 68C72 64 70 50 70 36Z', front: SWEPT },
  plait: { over: plait(70), front: PARTED },
  plaits: { over: plait(29) + plait(71), front: PARTED },
};

const MOUSTACHE = 'M50 58C44 54 39 58 37 63C43 63 48 62 50 60C52 62 57 63 63 63C61 58 56 54 50 58Z';

/** `under` lies below the mouth, `over` above it. */
export const BEARDS = {
  moustache: { over: MOUSTACHE },
  walrus: { over: 'M50 56C40 53 34 60 33 67C41 66 47 64 50 61C53 64 59 66 67 67C66 60 60 53 50 56Z' },
  handlebar: { over: 'M50 57C43 52 39 62 31 55C30 66 45 65 50 60C55 65 70 66 69 55C61 62 57 52 50 57Z' },
  short: { under: 'M30 50C30 68 39 78 50 78S70 68 70 50C66 60 60 58 50 57C40 58 34 60 30 50Z' },
  wild: { under: 'M27 48C18 60 22 70 24 74C22 84 32 90 36 90C40 99 60 99 64 90C68 90 78 84 76 74C78 70 82 60 73 48C68 60 60 56 50 56S32 60 27 48Z' },
};

export const HATS = {
  pointed: (colour) => shape(colour, 'M32 28C38 18 42 6 56 3C64 2 70 7 72 12C66 9 62 10 62 14L68 28Z') + shape(darker(colour), 'M15 33C28 22 72 22 85 33C72 38 28 38 15 33Z'),
  gardener: (colour) =>
    shape(colour, 'M31 29C30 6 70 6 69 29Z') + shape(darker(colour), 'M17 36C26 22 74 22 83 36C66 33 34 33 17 36Z') + shape('#c9a66b', 'M38 15l8-1 1 7-8 1Z') + shape('#6aa05a', 'M63 24C60 14 68 9 75 9C76 17 72 23 63 24Z'),
  conductor: (colour) => shape(colour, 'M30 32L24 19Q50 7 76 19L70 32Z') + shape('#2b2430', 'M29 31Q50 26 71 31Q50 45 29 31Z') + shape(GOLD, oval(50, 21, 3.5)),
  newsboy: (colour) => shape(colour, 'M27 34C14 20 36 11 52 12C72 12 84 24 73 34Z') + shape(darker(colour), 'M27 34Q48 25 73 33Q52 41 27 34Z') + line('M51 12Q40 18 38 29M52 12Q62 18 63 29') + shape(GOLD, oval(51, 11, 2.5, 2)),
  baker: () => shape(WHITE, 'M33 25C18 20 26 5 38 9C42 0 58 0 62 9C74 5 82 20 67 25Z') + shape(WHITE, 'M32 23Q50 19 68 23L69 32Q50 28 31 32Z'),
  bonnet: () => shape(WHITE, bumpy(50, 22, 21, 9, 12)) + line('M31 26Q50 19 69 26', 2, RED),
  goggles: () => line('M28 33Q50 24 72 33', 4, '#6b4630') + shape(GOLD, pair(9, 27, 7.5)) + shape('#bfe3f2', pair(9, 27, 4.8)) + line('M39 27l3-2M57 27l3-2', 1.2, WHITE),
  earmuffs: (colour) => line('M27 44C22 6 78 6 73 44', 2.5, darker(colour)) + mirrored(shape(colour, bumpy(27, 49, 5, 7, 7))),
  band: (colour) => line('M30 35Q50 15 70 35', 3.5, colour),
  curlers: (colour) => [35, 50, 65].map((x) => shape(colour, `M${x - 5} ${x === 50 ? 14 : 19}h10v7h-10Z`)).join(''),
  soot: () => wash('#33231c40', oval(61, 57, 6, 4) + oval(40, 37, 5, 2.5)) + line('M70 14q-4-4 1-7M77 19q5-4 2-9', 1.6, '#7d7a76'),
};
