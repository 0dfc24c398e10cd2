// Whether a person's new talks with a card are stories of their own. This browser remembers their answer.

const keyOf = (account: string, character: string): string => `parlor.apart.${account}.${character}`;

/** Null if they haven't answered, or if the browser keeps nothing. */
export function keepsApart(account: string, character: string): boolean | null {
  try {
    const answer = localStorage.getItem(keyOf(account, character));
    return answer === null ? null : answer === 'true';
  } catch {
    return null;
  }
}

export function rememberApart(account: string, character: string, isApart: boolean): void {
  try {
    localStorage.setItem(keyOf(account, character), String(isApart));
  } catch {
    // They are asked again next time.
  }
}
