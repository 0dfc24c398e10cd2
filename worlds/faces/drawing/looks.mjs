// How the people of the bundled worlds look, after what their personas say. None is a likeness of an actor.
// `features` are eyes, brows, nose and mouth; `wears` is a colour, a cut and the colours of its trim.

import { CLOTH_COLOURS, HAIR_COLOURS, SKINS, WALLS } from './palette.mjs';

const [PALE, FAIR, OLIVE, TAN, BROWN, DEEP, RUDDY] = SKINS;
const [BLACK, DARK, CHESTNUT, SANDY, BLOND, FLAXEN, GINGER, GREY, SNOW] = HAIR_COLOURS;
const [SAGE, HONEY, ROSE, SKY, LILAC, MOSS, NIGHT] = WALLS;
const [WINE, NAVY, PINE, MUSTARD, PLUM, TEAL, TWEED, ROBE, CREAM, GOLD] = CLOTH_COLOURS;

const look = (wall, skin, head, hair, features, wears, more = {}) => ({ wall, skin, head, hair, features, wears, ...more });

export const PEOPLE = {
  friends: {
    ross: look(SKY, OLIVE, 'long', ['curls', CHESTNUT], 'open worried long talking', [TWEED, 'bow', PINE], { extras: ['frames', 'bone'] }),
    rachel: look(ROSE, TAN, 'heart', ['waves', '#6f3526'], 'lashes wry small lips', [CREAM, 'apron', PINE], { extras: ['hoops'], tilt: -4 }),
    joey: look(HONEY, TAN, 'square', ['quiff', DARK], 'glad high round grin', [WINE, 'jacket', CREAM], { extras: ['sandwich'], tilt: 3 }),
    chandler: look(SAGE, FAIR, 'oval', ['mop', SANDY], 'aside wry long smirk', [NAVY, 'tie', MUSTARD], { tilt: -3 }),
  },
  companions: {
    'tony-stark': look(HONEY, OLIVE, 'square', ['spiky', '#5a4a44'], 'open wry long smirk', [WINE, 'apron', TWEED], { hat: ['goggles'], extras: ['plaster'], tilt: 3 }),
    'ines-okafor': look(NIGHT, DEEP, 'oval', ['cloud', '#77727a'], 'calm soft round slight', [TEAL, 'polo', MUSTARD], { extras: ['stars'], tilt: -3 }),
    'bruno-tallow': look(ROSE, FAIR, 'broad', ['bald', DARK], 'glad worried round slight', [NAVY, 'apron', CREAM], { beard: 'handlebar', hat: ['baker'] }),
    'wren-delacroix': look(SAGE, TAN, 'heart', ['bob', BLACK], 'aside wry small smirk', [MUSTARD, 'jacket', CREAM], { hat: ['newsboy', TWEED], extras: ['freckles', 'lens'] }),
  },
  mystery: {
    cora: look(LILAC, PALE, 'heart', ['bob', BLACK], 'calm high small lips', [ROBE, 'pearls', CREAM], { tilt: -3 }),
    reed: look(SKY, TAN, 'square', ['crop', DARK], 'calm level round flat', [NAVY, 'polo', NAVY], { beard: 'short', hat: ['newsboy', ROBE] }),
    quill: look(HONEY, FAIR, 'round', ['thin', SNOW], 'glad high round smile', [TWEED, 'bow', WINE], { beard: 'moustache', extras: ['spectacles'], tilt: 3 }),
    pruitt: look(ROSE, RUDDY, 'broad', ['bun', GREY], 'aside worried round unsure', [TEAL, 'apron', CREAM], { extras: ['wrinkles'] }),
    vane: look(SAGE, BROWN, 'long', ['page', DARK], 'lashes wry long flat', [PINE, 'tie', PLUM], { extras: ['halfMoons'] }),
  },
  hogwarts: {
    harry: look(HONEY, OLIVE, 'oval', ['messy', BLACK], 'open level small slight', [ROBE, 'scarf', WINE], { extras: ['spectacles', 'scar'] }),
    ron: look(SKY, PALE, 'long', ['mop', GINGER], 'open worried long smile', ['#7c2f3e', 'plain'], { extras: ['freckles'], tilt: 3 }),
    hermione: look(SAGE, BROWN, 'heart', ['bushy', '#5f3a24'], 'lashes wry small smile', [ROBE, 'tie', WINE]),
    neville: look(MOSS, FAIR, 'round', ['bowl', SANDY], 'open worried round unsure', [PINE, 'collar'], { extras: ['sprig'], tilt: -3 }),
    ginny: look(SAGE, PALE, 'heart', ['long', GINGER], 'lashes stern small grin', [WINE, 'laced', GOLD], { extras: ['freckles'] }),
    dean: look(HONEY, DEEP, 'long', ['coils', BLACK], 'open soft round smile', ['#7c2f3e', 'polo', SKY], { extras: ['pencil'] }),
    'madam-pince': look(LILAC, PALE, 'long', ['bun', '#57525c'], 'aside stern long frown', [ROBE, 'polo', CREAM], { extras: ['halfMoons'] }),
    luna: look(NIGHT, PALE, 'oval', ['waves', FLAXEN], 'wide high small slight', [PLUM, 'pearls', SANDY], { iris: '#7f9db5', extras: ['radishes'], tilt: -6 }),
    cho: look(SKY, FAIR, 'oval', ['sleek', BLACK], 'lashes soft small slight', [ROBE, 'scarf', NAVY, '#c9a66b']),
    percy: look(LILAC, PALE, 'long', ['short', GINGER], 'calm high long flat', [ROBE, 'tie', WINE], { extras: ['frames', 'badge'] }),
    padma: look(ROSE, BROWN, 'oval', ['plait', BLACK], 'lashes level long slight', [NAVY, 'collar'], { extras: ['hoops'] }),
    terry: look(SKY, TAN, 'oval', ['curls', DARK], 'aside wry small talking', [ROBE, 'tie', NAVY], { tilt: 5 }),
    hagrid: look(MOSS, RUDDY, 'broad', ['bushy', '#4a3a33'], 'glad soft round laugh', [TWEED, 'plain'], { beard: 'wild' }),
    charlie: look(SAGE, OLIVE, 'square', ['spiky', GINGER], 'open level round grin', [TWEED, 'jacket', PINE], { extras: ['freckles', 'plaster'] }),
    firenze: look(NIGHT, TAN, 'long', ['long', SNOW], 'calm high long flat', [TAN, 'shawl', PINE], { tilt: 4 }),
    seamus: look(ROSE, PALE, 'round', ['spiky', SANDY], 'wide high small grin', [ROBE, 'tie', WINE], { hat: ['soot'], iris: '#4d8b57', tilt: -4 }),
    'professor-sprout': look(MOSS, FAIR, 'round', ['cloud', GREY], 'glad soft round smile', [PINE, 'apron', SANDY], { hat: ['gardener', TWEED], extras: ['wrinkles'] }),
    hannah: look(SAGE, PALE, 'round', ['plaits', BLOND], 'lashes worried small slight', [ROBE, 'tie', MUSTARD]),
    ernie: look(SKY, FAIR, 'broad', ['short', BLOND], 'calm high small talking', [ROBE, 'bow', MUSTARD]),
    susan: look(HONEY, FAIR, 'oval', ['plait', '#9a4a2c'], 'lashes level small smile', [PINE, 'collar'], { hat: ['earmuffs', '#e9a0a8'] }),
    justin: look(LILAC, FAIR, 'heart', ['curls', SANDY], 'open high long laugh', [NAVY, 'tie', MUSTARD], { tilt: 3 }),
    cedric: look(SAGE, OLIVE, 'square', ['short', DARK], 'open worried long smile', [MUSTARD, 'laced', ROBE]),
    draco: look('#8fb5a0', PALE, 'heart', ['slick', FLAXEN], 'aside stern long smirk', [ROBE, 'tie', PINE], { tilt: -3 }),
    oliver: look(SKY, FAIR, 'square', ['crop', CHESTNUT], 'wide stern round talking', [WINE, 'laced', GOLD], { iris: CHESTNUT, extras: ['pencil'] }),
    'madam-hooch': look(SKY, OLIVE, 'heart', ['spiky', GREY], 'wide stern long flat', [ROBE, 'collar'], { iris: '#e0a818', extras: ['whistle', 'wrinkles'] }),
    katie: look(MOSS, TAN, 'oval', ['tail', DARK], 'wink soft small grin', [WINE, 'laced', GOLD], { tilt: 4 }),
    angelina: look(HONEY, DEEP, 'oval', ['plaits', BLACK], 'lashes stern round smile', [WINE, 'laced', GOLD], { hat: ['band', GOLD] }),
    goyle: look(MOSS, FAIR, 'broad', ['crop', DARK], 'calm level round frown', [ROBE, 'scarf', PINE, '#d6dade']),
    dudley: look(SKY, RUDDY, 'broad', ['bowl', BLOND], 'open stern round unsure', [TEAL, 'collar']),
    petunia: look(ROSE, PALE, 'long', ['page', BLOND], 'aside high long frown', ['#7fae9d', 'pearls', CREAM], { tilt: 5 }),
    vernon: look(LILAC, '#e3918b', 'broad', ['short', '#5a4a44'], 'open stern round frown', ['#6c7078', 'tie', NAVY], { beard: 'walrus' }),
    arthur: look(SAGE, FAIR, 'long', ['thin', GINGER], 'open high long grin', [PINE, 'bow', MUSTARD], { extras: ['spectacles', 'plug'] }),
    'mrs-figg': look(LILAC, PALE, 'oval', ['cloud', GREY], 'aside soft long slight', [PLUM, 'shawl', ROSE], { hat: ['curlers', '#e9a0a8'], extras: ['wrinkles', 'cat'] }),
    stan: look(HONEY, PALE, 'long', ['mop', CHESTNUT], 'open high long laugh', [PLUM, 'tie', ROBE], { hat: ['conductor', PLUM], extras: ['freckles'], tilt: -4 }),
    molly: look(HONEY, FAIR, 'round', ['cloud', GINGER], 'lashes soft round laugh', [TEAL, 'shawl', WINE]),
    fred: look(LILAC, PALE, 'oval', ['quiff', GINGER], 'wink wry long grin', [NAVY, 'polo', MUSTARD], { extras: ['freckles'], tilt: -5 }),
    george: look(MOSS, PALE, 'oval', ['quiff', GINGER], 'aside wry long smile', [MUSTARD, 'polo', NAVY], { extras: ['freckles'], tilt: 5 }),
    'trolley-witch': look(ROSE, TAN, 'round', ['cloud', SNOW], 'glad high round smile', [WINE, 'apron', CREAM], { hat: ['pointed', PLUM], extras: ['wrinkles'] }),
    remus: look(NIGHT, FAIR, 'long', ['short', '#9c8a74'], 'calm worried long slight', [TWEED, 'jacket', MOSS], { beard: 'short', extras: ['scratches'] }),
    tonks: look(SKY, OLIVE, 'heart', ['messy', '#e8629f'], 'wink high small laugh', [ROBE, 'jacket', PLUM], { extras: ['hoops'], tilt: 6 }),
  },
};
