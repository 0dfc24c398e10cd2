// Draws the faces of the bundled casts into the folders beside this one: node worlds/faces/drawing/draw.mjs

import { mkdirSync, writeFileSync } from 'node:fs';
import { ANIMALS, KINDS, kind } from './creatures.mjs';
import { PEOPLE } from './looks.mjs';
import { person } from './person.mjs';

function write(world, slug, svg) {
  const folder = new URL(`../${world}/`, import.meta.url);
  mkdirSync(folder, { recursive: true });
  writeFileSync(new URL(`${slug}.svg`, folder), svg);
}

for (const [world, cast] of Object.entries(PEOPLE)) {
  for (const [slug, look] of Object.entries(cast)) write(world, slug, person(look));
}
for (const [slug, svg] of Object.entries(ANIMALS)) write('hogwarts', slug, svg);
for (const [slug, body] of Object.entries(KINDS)) write('chatlings', slug, kind(body));
