// A person's portrait, put together from their look.

import { BEARDS, HAIR, HATS } from './hair.mjs';
import { darker, GOLD, ground, INK, line, mirrored, oval, pair, RED, shape, sheet, WHITE, wash } from './ink.mjs';

const HEADS = {
  oval: 'M30 44C30 16 70 16 70 44C70 62 61 73 50 73S30 62 30 44Z',
  round: 'M29 44C29 16 71 16 71 44C73 64 62 73 50 73S27 64 29 44Z',
  long: 'M31 42C31 16 69 16 69 42C69 62 62 77 50 77S31 62 31 42Z',
  square: 'M30 42C30 16 70 16 70 42V56C70 68 61 74 50 74S30 68 30 56Z',
  heart: 'M30 43C30 16 70 16 70 43C70 60 58 74 50 74S30 60 30 43Z',
  broad: 'M29 42C29 17 71 17 71 42C78 64 68 77 50 77S22 64 29 42Z',
};

const dots = (dx = 0, dy = 0) => wash(INK, oval(41 + dx, 48 + dy, 2.2, 2.7) + oval(59 + dx, 48 + dy, 2.2, 2.7));
const EYES = {
  open: () => dots(),
  lashes: () => dots() + line('M39 47l-3-1.5M61 47l3-1.5'),
  wide: (iris = INK) => shape(WHITE, pair(9, 48, 4.2)) + wash(iris, pair(9, 48, 2.6)) + wash(INK, pair(9, 48, 1.3)),
  glad: () => line('M37 49q4-5 8 0M55 49q4-5 8 0', 1.8),
  wink: () => wash(INK, oval(41, 48, 2.2, 2.7)) + line('M55 49q4-4 8 0', 1.8),
  calm: () => wash(INK, pair(9, 48.5, 2.2)) + line('M37 47q4-2 8 0M55 47q4-2 8 0', 1.6),
  aside: () => wash(INK, oval(43, 48.5, 2.1) + oval(61, 48.5, 2.1)) + line('M37 46.5h8M55 46.5h8', 1.6),
};
const BROWS = {
  soft: 'M36 42q5-3 9-1M64 42q-5-3-9-1',
  high: 'M36 41q5-4 9-1M64 41q-5-4-9-1',
  worried: 'M36 43q5-1 9-4M64 43q-5-1-9-4',
  stern: 'M36 40l9 3M64 40l-9 3',
  level: 'M36 42h9M64 42h-9',
  wry: 'M36 43h9M64 40q-5-4-9 0',
};
const NOSES = {
  small: 'M47.5 56q2.5 2 5 0',
  long: 'M50 48l3.5 8q-2 2-5 1',
  round: 'M47 53c-3 6 9 6 6 0',
};
const MOUTHS = {
  smile: line('M43 62q7 6 14 0', 1.6),
  slight: line('M45 63q5 3 10 0', 1.6),
  grin: shape(WHITE, 'M41 61q9 2 18 0c-2 10-16 10-18 0Z'),
  laugh: shape('#7a2830', 'M42 61h16c-1 11-15 11-16 0Z') + wash(WHITE, 'M43.5 61.7h13l-.7 2.3h-11.6Z'),
  smirk: line('M44 64q8 2 13-3', 1.6),
  flat: line('M45 64h10', 1.6),
  frown: line('M44 66q6-4 12 0', 1.6),
  unsure: line('M44 65q3-3 6-1t6-1', 1.6),
  talking: shape('#7a2830', oval(50, 64.5, 3.5, 3)),
  lips: `<path fill="${RED}" stroke="none" d="M43 62q4-1.5 7 0q3-1.5 7 0q-7 9-14 0Z"/>${line('M43 62q7 3 14 0', 1)}`,
};

const SHOULDERS = 'M10 102C12 86 28 80 42 78Q50 86 58 78C72 80 88 86 90 102Z';
const COLLAR = shape(WHITE, 'M42 76L50 85L43 90L37 80ZM58 76L50 85L57 90L63 80Z');
const tie = (colour) => shape(colour, 'M50 85l-3 4 1 2-2 11h8l-2-11 1-2Z');
/** What is worn over the shoulders, in a second colour. */
const CLOTHES = {
  plain: () => line('M38 80Q50 93 62 80'),
  collar: () => COLLAR,
  tie: (colour) => shape(WHITE, 'M40 79L50 85L60 79L56 102H44Z') + tie(colour) + COLLAR,
  bow: (colour) => COLLAR + shape(colour, 'M50 86l-9-4v9l18-9v9Z'),
  scarf: (colour, stripe = GOLD) => shape(colour, 'M55 84h11l2 18H56Z') + shape(colour, 'M35 75Q50 83 65 75L68 83Q50 94 32 83Z') + line('M41 80l-1 5M50 81v6M59 80l1 5M58 94h7', 3, stripe),
  jacket: (colour) => shape(colour, 'M41 79Q50 87 59 79L58 102H42Z') + line('M41 78L33 87L39 90L36 93L43 101M59 78L67 87L61 90L64 93L57 101'),
  apron: (colour) => shape(colour, 'M31 82l5-2 3 11h22l3-11 5 2-3 20H34Z'),
  polo: (colour) => shape(colour, 'M39 74Q50 80 61 74L62 84Q50 90 38 84Z'),
  pearls: (colour) => `<path stroke="${colour}" stroke-width="3.5" stroke-dasharray="0 4" d="M39 80Q50 96 61 80"/>`,
  laced: (colour) => line('M22 88l6 14M78 88l-6 14', 4, colour) + line('M46 87l8 4-8 4M54 87l-8 4 8 4', 1.2, WHITE),
  shawl: (colour) => shape(colour, 'M41 77L50 93L59 77L76 84L50 108L24 84Z'),
};

const EXTRAS = {
  freckles: wash('#b5643c', pair(12, 55, 0.7) + pair(15, 57, 0.7) + pair(10, 58, 0.7) + pair(16, 54, 0.7)),
  wrinkles: line('M34 49l-2 1M66 49l2 1M41 57q-3 3-3 6M59 57q3 3 3 6', 0.7),
  spectacles: line(`${pair(9.5, 48, 7)}M47.5 47q2.5-2 5 0`, 1.5),
  frames: line('M33 44h14v7q-7 5-14 0ZM53 44h14v7q-7 5-14 0ZM47 46h6', 1.6),
  halfMoons: line('M34 51h13c0 7-13 7-13 0ZM53 51h13c0 7-13 7-13 0ZM47 51h6', 1.2, '#8a5a12'),
  scar: line('M52 32l-3 3h4l-3 4', 1.2, RED),
  scratches: line('M60 54l6 6M63 52l5 5', 0.9, '#a5574a'),
  plaster: shape('#f3dfb6', 'M58 57l8-4 2 4-8 4Z'),
  hoops: line(pair(21, 59, 3.2), 1.5, GOLD),
  stars: mirrored(wash('#f6d36b', 'M29 55l1.2 3 3 1.2-3 1.2-1.2 3-1.2-3-3-1.2 3-1.2Z')),
  radishes: mirrored(shape('#d8475a', 'M28 58c6 0 4 6 0 9c-4-3-6-9 0-9Z') + line('M28 58l-2-3M28 58l2-3', 1.5, '#4d8b57')),
  pencil: line('M67 47l12-13', 3.2) + line('M67 47l12-13', 1.6, GOLD),
  whistle: line('M40 80L50 93L60 80', 1) + shape('#d6dade', 'M47 91h11v3h-4a4 4 0 1 1-7-3Z'),
  badge: shape(GOLD, 'M64 86h8v5l-4 4-4-4Z'),
  lens: line('M76 84l9 13', 4) + shape(GOLD, oval(71, 77, 10)) + shape('#d9eef5', oval(71, 77, 7.3)) + line('M67 76q1-3 4-3', 1.4, WHITE),
  plug: line('M72 88q-4 10 6 14') + line('M70 78v-5M75 78v-5', 1.8, '#8a5a12') + shape(WHITE, 'M66 78h13v5q-6 10-13 0Z'),
  cat: shape('#e09a4e', 'M62 92L63 73L69 77H75L81 73L83 92Q72 99 62 92Z') + line('M67 85h2M76 85h2M71 89l1.5 1 1.5-1', 1.4),
  sandwich: shape('#6aa05a', 'M60 90l26-9 1 5-25 9Z') + shape('#e9b96a', 'M59 89c0-9 22-16 26-9ZM62 95l25-9c2 7-21 15-25 9Z'),
  bone: shape(WHITE, 'M63 90a2.2 2.2 0 1 1 3-2l6-1a2.2 2.2 0 1 1 3 2a2.2 2.2 0 1 1-3 1.5l-6 1a2.2 2.2 0 1 1-3-1.5Z'),
  sprig: line('M68 98V86', 1.4, '#2f5a3d') + shape('#7fb869', 'M68 90C60 90 59 84 60 81C66 81 68 85 68 90C68 83 72 80 78 80C78 86 74 90 68 90Z'),
};

/** The part that a look names; a name that is none is a mistake in the table. */
function part(parts, name) {
  if (!(name in parts)) throw new Error(`there is no '${name}' among ${Object.keys(parts).join(', ')}`);
  return parts[name];
}

const hairShape = (colour, d) => (d ? shape(colour, d) : '');

function face({ features, iris, beard, hair: [, colour] }) {
  const [eyes, brows, nose, mouth] = features.split(' ');
  const { under, over } = beard ? part(BEARDS, beard) : {};
  const lips = part(MOUTHS, mouth);
  return [
    wash('#e0505a38', pair(14, 56.5, 4.2, 2.8)),
    hairShape(colour, under),
    part(EYES, eyes)(iris),
    line(part(BROWS, brows), 1.8, darker(colour, 0.6)),
    line(part(NOSES, nose), 1.2),
    lips,
    hairShape(colour, over),
  ].join('');
}

export function person(look) {
  const { skin, head, wall, hat, extras = [] } = look;
  const [style, colour] = look.hair;
  const [cloth, cut, ...trim] = look.wears;
  const hair = part(HAIR, style);
  const figure = [
    hairShape(colour, hair.back),
    shape(darker(skin, 0.9), 'M42 66V80Q50 92 58 80V66Z'),
    shape(cloth, SHOULDERS),
    part(CLOTHES, cut)(...trim),
    shape(skin, pair(20.5, 50, 3.6, 4.6)),
    shape(skin, part(HEADS, head)),
    hairShape(colour, hair.over),
    hair.isOneMass ? wash(colour, hair.front) : hairShape(colour, hair.front),
    hair.strands ? line(hair.strands, 1, darker(colour, 0.6)) : '',
    face(look),
    hat ? part(HATS, hat[0])(hat[1]) : '',
    ...extras.map((name) => part(EXTRAS, name)),
  ];
  return sheet(`${ground(wall)}<g transform="rotate(${look.tilt ?? 0} 50 90)">${figure.join('')}</g>`);
}
