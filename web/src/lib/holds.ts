const folded = (text: string): string => text.normalize('NFD').replace(/\p{M}/gu, '').toLocaleLowerCase();

/** Whether `text` contains what was typed, ignoring case and accents. */
export const holds = (text: string, typed: string): boolean => folded(text).includes(folded(typed.trim()));
