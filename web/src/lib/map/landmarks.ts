// How a place is drawn on the map, chosen from words in its names and activities.

export type Landmark = 'tower' | 'books' | 'hut' | 'glass' | 'field' | 'rails' | 'town' | 'gate';

const SIGNS: readonly (readonly [Landmark, RegExp])[] = [
  ['glass', /greenhouse|garden|herb|plant|orchard|conservatory/],
  ['books', /librar|book|archive|study|school|reading/],
  ['rails', /platform|station|railway|train|harbou?r|port\b|airport/],
  ['field', /pitch|field|stadium|arena|court|park|sport/],
  ['hut', /hut|cottage|cabin|farm|barn|lodge|inn\b|tavern|caf[eé]|coffee|kitchen/],
  ['tower', /tower|castle|keep|fort|palace|hall|spire|dormitor/],
  ['town', /town|city|world|street|market|village|quarter|office/],
];

export function landmarkOf(name: string, about: string): Landmark {
  // A place's name counts for more than its description.
  for (const text of [name.toLowerCase(), about.toLowerCase()]) {
    const found = SIGNS.find(([, sign]) => sign.test(text));
    if (found) return found[0];
  }
  return 'gate';
}
