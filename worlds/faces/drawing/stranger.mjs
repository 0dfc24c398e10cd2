// The portrait of somebody who has no picture. The page draws it from their name alone, so it never changes.

import { HAIR } from './hair.mjs';
import { CLOTH_COLOURS, HAIR_COLOURS, SKINS, WALLS } from './palette.mjs';
import { person } from './person.mjs';

const HEADS = ['oval', 'round', 'long', 'square', 'heart', 'broad'];
/** Eyes, brows, nose and mouth. None is cross or sad, since the face stands beside whatever they say. */
const FEATURES = [
  ['open', 'lashes', 'wide', 'glad', 'calm', 'aside'],
  ['soft', 'high', 'level', 'wry'],
  ['small', 'long', 'round'],
  ['smile', 'slight', 'grin', 'smirk'],
];
const CUTS = ['plain', 'collar', 'tie', 'bow', 'scarf', 'jacket', 'polo', 'shawl'];
const EXTRAS = [[], [], [], ['freckles'], ['spectacles'], ['frames'], ['hoops']];

/** Picks from one list after another, in the same way for the same name. */
function pickerOf(name) {
  let state = 2166136261;
  for (const char of name) state = Math.imul(state ^ char.codePointAt(0), 16777619);
  return (list) => {
    state = (Math.imul(state, 1664525) + 1013904223) >>> 0;
    return list[Math.floor((state / 2 ** 32) * list.length)];
  };
}

export function stranger(name) {
  const pick = pickerOf(name);
  return person({
    wall: pick(WALLS),
    skin: pick(SKINS),
    head: pick(HEADS),
    hair: [pick(Object.keys(HAIR)), pick(HAIR_COLOURS)],
    features: FEATURES.map((choices) => pick(choices)).join(' '),
    wears: [pick(CLOTH_COLOURS), pick(CUTS), pick(CLOTH_COLOURS)],
    extras: pick(EXTRAS),
    tilt: pick([-3, 0, 3]),
  });
}
