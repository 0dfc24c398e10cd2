// A character card: a picture of one colour, with the character in it.
import { createHash } from 'node:crypto';
import { crc32, deflateSync } from 'node:zlib';

function chunk(kind, data) {
  const body = Buffer.concat([Buffer.from(kind, 'latin1'), data]);
  const whole = Buffer.alloc(body.length + 8);
  whole.writeUInt32BE(data.length, 0);
  body.copy(whole, 4);
  whole.writeUInt32BE(crc32(body), body.length + 4);
  return whole;
}

/** The bytes of a card of version 2, of this colour (red, green, blue). Without one it is noise, which doesn't compress. */
export function card(name, colour, [width, height] = [60, 90], fields = {}) {
  const head = Buffer.alloc(13);
  head.writeUInt32BE(width, 0);
  head.writeUInt32BE(height, 4);
  head.set([8, 2, 0, 0, 0], 8);
  const pixels = (y) => (colour ? Buffer.alloc(3 * width, Buffer.from(colour)) : createHash('shake128', { outputLength: 3 * width }).update(name + y).digest());
  const rows = Array.from({ length: height }, (_, y) => [Buffer.from([0]), pixels(y)]);
  const character = {
    spec: 'chara_card_v2',
    spec_version: '2.0',
    data: {
      name, description: `${name} keeps a shop of lost umbrellas.`, personality: 'dry', scenario: '', first_mes: 'Yours is the green one.',
      mes_example: '', creator_notes: '', system_prompt: '', post_history_instructions: '', alternate_greetings: [], tags: [],
      creator: '', character_version: '', extensions: {}, ...fields,
    },
  };
  return Buffer.concat([
    Buffer.from([0x89, 0x50, 0x4e, 0x47, 0x0d, 0x0a, 0x1a, 0x0a]),
    chunk('IHDR', head),
    chunk('tEXt', Buffer.from(`chara\0${Buffer.from(JSON.stringify(character)).toString('base64')}`, 'latin1')),
    chunk('IDAT', deflateSync(Buffer.concat(rows.flat()))),
    chunk('IEND', Buffer.alloc(0)),
  ]);
}
