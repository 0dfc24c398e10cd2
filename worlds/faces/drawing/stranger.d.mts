/** An SVG portrait, always the same for a name. */
export function stranger(name: string): string;
