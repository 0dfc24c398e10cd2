// Those who are no people: two animals of Hogwarts, and the kinds of Chatlings.

import { bumpy, GOLD, ground, INK, line, mirrored, oval, pair, RED, shape, sheet, WHITE, wash } from './ink.mjs';

export const ANIMALS = {
  fang: sheet(
    ground('#ecce96') +
      shape('#6f6a70', 'M18 102C20 70 80 70 82 102Z') +
      shape(RED, 'M29 79Q50 92 71 79L73 86Q50 99 27 86Z') +
      shape('#837d84', 'M28 42C28 12 72 12 72 42C76 66 68 80 50 80S24 66 28 42Z') +
      mirrored(shape('#4d4850', 'M35 22C18 20 10 44 16 62C26 62 32 44 35 22Z')) +
      shape('#e58a92', 'M44 68h12v9c0 8-12 8-12 0Z') +
      mirrored(shape('#a59fa3', 'M50 52C36 48 28 66 33 77C42 80 50 72 50 64Z')) +
      shape(INK, 'M43 53c0-6 14-6 14 0c0 7-14 7-14 0Z') +
      shape(WHITE, pair(10, 42, 4.2)) +
      wash(INK, pair(10, 42, 2.6)) +
      line('M35 37q5-1 9-5M65 37q-5-1-9-5M44 26q6-3 12 0') +
      shape('#cfe8ff', 'M66 78q-5 9 0 10q5-1 0-10Z'),
  ),
  buckbeak: sheet(
    ground('#b2cce0') +
      shape('#9aa0ab', 'M14 102L22 76L14 74L24 58L14 54L26 42L16 32L32 30L27 17C50 14 72 22 73 44C70 64 76 82 84 102Z') +
      shape('#eceae6', 'M34 44C36 24 68 22 72 42L68 66L72 84L62 79L58 92L50 81L41 88L40 74L31 76Z') +
      shape(GOLD, 'M62 56L80 57Q74 66 61 63Z') +
      shape(GOLD, 'M66 38C84 36 93 50 86 66C82 57 72 56 58 57Z') +
      shape('#f08a24', oval(53, 43, 5)) +
      wash(INK, oval(54, 43, 2.4) + oval(72, 45, 1.2)) +
      line('M44 36L62 41', 2.2) +
      line('M28 84l4 6M25 62l5 3M48 62l2 6M57 68l1 5'),
  ),
};

/** Thin lines that stand free, and must show on a dark page too. */
const LIMB = '#94703f';
const feet = (colour) => shape(colour, pair(13, 91, 8, 4.5));
const BODY = 'M50 25C72 25 82 42 82 62S70 91 50 91 18 82 18 62 28 25 50 25Z';

/** Each has its eyes and mouth at the same place, so that one set of moods fits all. */
export const KINDS = {
  ember:
    shape('#e2663c', 'M74 84C90 86 94 76 92 66L86 70L88 58L98 68C99 86 90 92 72 90Z') +
    mirrored(shape('#b33f35', 'M24 58L3 40Q8 50 3 58Q11 58 11 68Q17 64 22 72Z') + shape('#f8e3b0', 'M30 33Q22 22 27 11Q33 21 41 26Z')) +
    shape('#f6c945', 'M44 27C40 18 50 16 49 7C58 13 60 21 56 27Z') + feet('#b33f35') + shape('#e2663c', BODY) +
    shape('#f8d48f', 'M34 88C33 70 67 70 66 88Q50 94 34 88Z') + line('M38 80h24M36 85h28', 1),
  mossy:
    shape('#7a5c3a', 'M5 80C2 10 98 10 95 80Z') + shape('#5d9450', bumpy(50, 27, 28, 8, 11)) +
    line('M10 58l12 3M90 58l-12 3M33 21V12', 1.6) + shape(WHITE, bumpy(33, 10, 4, 4, 6)) + wash(GOLD, oval(33, 10, 2)) +
    shape(WHITE, 'M63 22v-8h5v8Z') + shape(RED, 'M56 15c1-12 18-12 19 0Z') + shape('#8dbb6f', pair(29, 86, 10, 7)) +
    shape('#a6cd85', 'M50 35C68 35 77 46 77 62S66 88 50 88 23 78 23 62 32 35 50 35Z'),
  pip:
    line('M42 86v9l-5 2M42 95l4 2M58 86v9l5 2M58 95l-4 2', 2.2, '#c9741c') +
    mirrored(shape('#2f86b8', 'M25 68C10 66 4 52 6 42C14 46 24 50 28 56Z')) +
    shape('#2f86b8', 'M48 32C36 26 36 16 40 14C44 16 47 20 49 24C48 14 52 8 57 8C59 14 57 20 55 25C59 21 64 20 67 22C64 28 58 31 52 32Z') +
    shape('#6ebbe3', oval(50, 59, 30)) + wash('#fdeeb5', 'M29 78C36 68 64 68 71 78C60 92 40 92 29 78Z') + shape('#f5a623', 'M44 57Q50 52 56 57L50 63Z'),
  quill:
    shape('#6f5039', 'M16 86L4 76L12 68L1 57L12 51L5 37L18 36L16 21L29 24L32 9L43 17L50 4L57 17L68 9L71 24L84 21L82 36L95 37L88 51L99 57L88 68L96 76L84 86Z') +
    feet('#c99a6c') + shape('#efd3ab', 'M50 40C60 26 79 34 79 60C79 82 68 91 50 91S21 82 21 60C21 34 40 26 50 40Z') +
    line(`${pair(12, 52, 9)}M47 51q3-2 6 0`, 1.5) + wash(INK, oval(50, 60, 3, 2.2)) +
    shape(WHITE, 'M60 75l15-3 4 20-15 3Z') + line('M65 79l7-1M66 84l7-1M67 89l5-1', 1),
  nimbus:
    line('M41 78v13M59 78v13', 2.6, LIMB) + shape('#f6c945', 'M45 86v10H32q0-5 6-5v-5ZM55 86v10h13q0-5-6-5v-5Z') +
    shape('#e4ebf7', 'M24 80C4 80 2 56 16 50C10 34 26 24 36 30C42 12 68 14 70 32C86 28 94 44 86 53C99 62 92 82 76 80C66 86 34 86 24 80Z') +
    shape('#7db9e8', 'M17 84q-6 9 0 10q6-1 0-10ZM83 85q-6 9 0 10q6-1 0-10Z'),
  tock:
    mirrored(line('M20 56L8 50L5 56M19 68H7L5 75M25 82L15 87V94M38 28L30 14', 2.6, LIMB) + shape(GOLD, oval(29, 12, 3.5))) +
    shape(GOLD, 'M48 26V17C36 22 36 4 48 10H52C64 4 64 22 52 17V26Z') + shape('#5fb0a5', BODY) +
    shape('#c98a3a', 'M19 72Q50 80 81 72C77 87 64 91 50 91S23 87 19 72Z') + line('M50 76V91') + wash(INK, pair(10, 83, 1.2) + pair(20, 80, 1.2)) +
    shape(WHITE, oval(50, 36, 6)) + line('M50 32v4l3 2', 1.2),
  biscuit:
    shape('#d9a05a', 'M78 78C90 76 92 66 91 58C100 68 97 86 78 87Z') + feet('#f8e8c8') + shape('#e6b672', BODY) +
    wash('#f8e8c8', oval(50, 66, 15, 11)) + wash('#c4853f', oval(63, 50, 9, 10)) +
    mirrored(shape('#96592e', 'M35 28C16 22 5 44 10 63C22 66 28 46 35 28Z')) + wash(INK, 'M45 58c0-4 10-4 10 0c0 5-10 5-10 0Z') +
    shape(RED, 'M23 78Q50 86 77 78L74 83Q50 91 26 83Z') + shape(GOLD, oval(50, 88, 4)),
  velvet:
    shape('#8e79ab', 'M76 86C94 86 86 64 90 54C93 48 99 52 97 58C95 72 102 94 74 91Z') +
    mirrored(shape('#8e79ab', 'M20 48L20 11L44 27Z') + wash('#efb9c4', 'M24 36L24 19L36 27Z')) + feet(WHITE) + shape('#a590c2', BODY) +
    line('M44 27v7M50 26v10M56 27v7', 2, '#6f5a8e') + mirrored(line('M27 60L9 57M27 64L10 67', 1.2, LIMB)) + shape('#efb9c4', 'M47 58h6l-3 3.5Z') +
    `<path stroke="${WHITE}" stroke-width="5" stroke-dasharray="0 5.6" d="M27 77Q50 90 73 77"/>`,
  brook:
    shape('#8fd0dc', oval(50, 89, 42, 7)) +
    shape('#6cc6cf', 'M60 5C54 24 82 34 82 62C82 82 68 91 50 91S18 82 18 62C18 36 36 12 60 5Z') +
    line('M29 40Q34 27 44 20M28 79q5-5 11 0t11 0t11 0t11 0', 2, WHITE) + shape('#5d9450', 'M62 32C62 20 78 16 86 22C84 32 72 37 62 32Z') +
    shape('#d9f3f5', oval(11, 46, 4) + oval(15, 33, 2.5) + oval(91, 56, 3)),
  grumble:
    shape('#55525a', pair(24, 29, 8)) + shape('#f1ede6', BODY) +
    mirrored(wash('#8f8b94', 'M44 26C44 40 46 56 42 62C34 66 24 62 20 56C21 40 30 28 44 26Z')) + wash(INK, oval(50, 60, 4.5, 3)) +
    shape('#b5483f', 'M17 60C22 76 40 76 50 80C60 76 78 76 83 60C92 74 92 88 88 94H12C8 88 8 74 17 60Z') +
    line('M20 74V92M34 79V92M66 79V92M80 74V92M13 86H87', 1.6, '#f0cf8d') + line('M50 80V94'),
  zest:
    line('M42 84v11h-7M58 84v11h7M20 62L9 70L16 76M80 62l9 8', 2.6, LIMB) + shape('#5d9450', 'M51 17C52 5 68 2 77 6C73 17 62 21 51 17Z') +
    shape('#f7d844', 'M44 20Q50 10 56 20C74 25 82 40 82 54S72 82 56 86Q50 92 44 86C28 82 18 68 18 54S26 25 44 20Z') +
    wash('#d9ae1f', oval(36, 33, 1) + oval(63, 31, 1) + oval(68, 37, 1)) + shape(RED, 'M50 79l-9-4v9l18-9v9Z') + shape('#8c5a34', 'M79 75h19v14H79Z') + line('M85 75v-4h7v4', 1.8, LIMB),
  lull:
    mirrored(shape('#b9a3cf', 'M30 66C10 64 2 80 10 89C20 94 32 84 34 74Z') + shape('#d8c6e6', 'M32 50C22 26 4 24 2 36C0 54 10 68 28 68Z') + wash('#f8e8b8', oval(12, 44, 4.5, 6)) +
      shape('#c9a66b', 'M43 31C30 28 26 16 28 7C38 10 44 20 43 31Z')) +
    shape('#f0dfc2', 'M50 28C68 28 76 42 76 60S66 93 50 93 24 78 24 60 32 28 50 28Z') + shape(WHITE, bumpy(50, 80, 21, 4.5, 12)),
};

const CHEEKS = wash('#e0505a50', pair(19, 61, 5, 3.2));
const OPEN_EYES = wash(INK, pair(12, 52, 4, 5)) + wash(WHITE, oval(39.5, 50, 1.4) + oval(63.5, 50, 1.4));
const MOODS = {
  neutral: OPEN_EYES + line('M45 67q5 3 10 0', 2.2),
  happy: line('M33 54q5-8 10 0M57 54q5-8 10 0', 2.6) + shape('#7a2830', 'M42 65h16c0 11-16 11-16 0Z'),
  unhappy: OPEN_EYES + line('M31 42l11 4M69 42l-11 4M43 71q7-7 14 0', 2.4) + shape('#cfe8ff', 'M31 58q-5 8 0 9q5-1 0-9Z'),
  asleep: line('M33 52q5 5 10 0M57 52q5 5 10 0M46 67q4 2 8 0', 2.4),
};

/** A kind in all its moods side by side. The picture is the first, with room for a round frame; `#happy` and so on show one without it. */
export function kind(body) {
  const moods = Object.entries(MOODS).map(([mood, face], at) => {
    const x = at * 200;
    return `<view id="${mood}" viewBox="${x} 0 100 100"/><g transform="translate(${x})"><use href="#body"/>${face}</g>`;
  });
  return sheet(`<defs><g id="body">${body}${CHEEKS}</g></defs>${moods.join('')}`, 1.8, 14);
}
