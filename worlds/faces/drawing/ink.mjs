// What every face is drawn with: flat colour inside one warm line, on a sheet of 100 by 100.

export const INK = '#33231c';
export const WHITE = '#fffaf0';
export const GOLD = '#e2ab3f';
export const RED = '#a8323a';

/** A shape with its outline. */
export const shape = (fill, d) => `<path fill="${fill}" d="${d}"/>`;
/** A shape without an outline. */
export const wash = (fill, d) => `<path fill="${fill}" stroke="none" d="${d}"/>`;
export const line = (d, width = 0, colour = '') =>
  `<path${colour && ` stroke="${colour}"`}${width ? ` stroke-width="${width}"` : ''} d="${d}"/>`;

/** The path of an ellipse. */
export const oval = (x, y, rx, ry = rx) => `M${round(x - rx)} ${y}a${rx} ${ry} 0 1 0 ${2 * rx} 0a${rx} ${ry} 0 1 0-${2 * rx} 0`;
/** The paths of two ellipses, so far to each side of the middle. */
export const pair = (apart, y, rx, ry = rx) => oval(50 - apart, y, rx, ry) + oval(50 + apart, y, rx, ry);

/** The path of an ellipse with so many bumps: curls, a cloud, a bush. */
export function bumpy(x, y, rx, ry, bumps) {
  const at = (i) => `${round(x + rx * Math.sin((2 * Math.PI * i) / bumps))} ${round(y - ry * Math.cos((2 * Math.PI * i) / bumps))}`;
  const radius = round(((rx + ry) * 1.8) / bumps);
  return `M${at(0)}A${Array.from({ length: bumps }, (_, i) => `${radius} ${radius} 0 0 1 ${at(i + 1)}`).join(' ')}Z`;
}

/** A drawing and its mirror image. */
export const mirrored = (drawing) => `${drawing}<g transform="matrix(-1 0 0 1 100 0)">${drawing}</g>`;

/** A colour of six hex digits, darker. */
export const darker = (colour, by = 0.82) =>
  `#${colour.slice(1).replace(/../g, (part) => Math.round(Number.parseInt(part, 16) * by).toString(16).padStart(2, '0'))}`;

const round = (n) => Math.round(n * 10) / 10;

export const sheet = (drawing, width = 1.3, margin = 0) =>
  `<svg xmlns="http://www.w3.org/2000/svg" width="256" height="256" viewBox="${-margin} ${-margin} ${100 + 2 * margin} ${100 + 2 * margin}" fill="none" stroke="${INK}" stroke-width="${width}" stroke-linecap="round" stroke-linejoin="round">${drawing}</svg>\n`;

export const ground = (colour) => wash(colour, 'M0 0H100V100H0Z');
