import { describe, expect, it } from 'vitest';
import { readCard } from './card';

describe('cards', () => {
  const bytes = (text: string): Uint8Array => new TextEncoder().encode(text);
  const chunk = (kind: string, data: Uint8Array): number[] => {
    const length = new Uint8Array(4);
    new DataView(length.buffer).setUint32(0, data.length);
    return [...length, ...bytes(kind), ...data, 0, 0, 0, 0];
  };
  const png = (...chunks: number[][]): Uint8Array =>
    Uint8Array.from([0x89, 0x50, 0x4e, 0x47, 0x0d, 0x0a, 0x1a, 0x0a, ...chunks.flat()]);
  const card = { spec: 'chara_card_v2', data: { name: 'Zoë', description: '{{char}} sails.', personality: 'Calm.', first_mes: 'Ahoy, {{user}}!' } };

  it('are read from JSON of either form, with the macros that the server fills', () => {
    const words = { name: 'Zoë', persona: '{{char}} sails.\n\nCalm.', greeting: 'Ahoy, {{user}}!' };
    expect(readCard(bytes(JSON.stringify(card)))).toEqual(words);
    expect(readCard(bytes(JSON.stringify(card.data)))).toEqual(words);
  });

  it('are read as other programs and editors write them', () => {
    const words = { name: 'Zoë', persona: 'She sails.', greeting: 'Ahoy!' };
    const pygmalion = JSON.stringify({ char_name: 'Zoë', char_persona: 'She sails.', char_greeting: 'Ahoy!' });
    const utf16 = new Uint8Array(new Uint16Array([0xfeff, ...[...pygmalion].map((c) => c.charCodeAt(0))]).buffer);
    expect(readCard(bytes(pygmalion))).toEqual(words);
    expect(readCard(utf16)).toEqual(words);
    expect(readCard(bytes(JSON.stringify({ name: 'Zoë', data: { name: '', description: 'She sails.', first_mes: 'Ahoy!' } })))).toEqual(words);
  });

  it('are read from pictures, the newer form first', () => {
    const packed = (value: unknown): string => btoa(String.fromCharCode(...bytes(JSON.stringify(value))));
    const old = chunk('tEXt', bytes(`chara\0${packed({ name: 'Old' })}`));
    const fresh = chunk('tEXt', bytes(`ccv3\0${packed(card)}`));
    expect(readCard(png(chunk('IHDR', new Uint8Array(13)), old, fresh))?.name).toBe('Zoë');
    expect(readCard(png(old))?.name).toBe('Old');
  });

  it.each(['', '{', '[]', 'null', '{"data":{"name":7}}'])('that are none give nothing: %s', (text) => {
    expect(readCard(bytes(text))).toBeNull();
  });

  it('that are cut off give nothing', () => {
    const whole = png(chunk('tEXt', bytes('chara\0e30=')));
    for (let end = 0; end < whole.length; end += 1) expect(readCard(whole.slice(0, end))).toBeNull();
  });
});
