// The light or dark theme, from the system setting or the user's choice.

export type Scheme = 'system' | 'light' | 'dark';
const KEY = 'parlor.scheme';
const SCHEMES: readonly Scheme[] = ['system', 'light', 'dark'];

function kept(): Scheme {
  try {
    const found = SCHEMES.find((scheme) => scheme === localStorage.getItem(KEY));
    return found ?? 'system';
  } catch {
    // Storage can be forbidden; the page works without.
    return 'system';
  }
}

class Theme {
  scheme = $state<Scheme>(kept());
  /** Respects the preference for reduced motion. */
  calm = $state(matchMedia('(prefers-reduced-motion: reduce)').matches);

  constructor() {
    matchMedia('(prefers-reduced-motion: reduce)').addEventListener('change', (event) => {
      this.calm = event.matches;
    });
    this.#apply();
  }

  /** Switches to the next scheme. */
  next(): void {
    this.choose(SCHEMES[(SCHEMES.indexOf(this.scheme) + 1) % SCHEMES.length] ?? 'system');
  }

  choose(scheme: Scheme): void {
    this.scheme = scheme;
    try {
      localStorage.setItem(KEY, this.scheme);
    } catch {
      // The choice then lasts only until the page is closed.
    }
    this.#apply();
  }

  #apply(): void {
    if (this.scheme === 'system') delete document.documentElement.dataset['scheme'];
    else document.documentElement.dataset['scheme'] = this.scheme;
  }
}

export const theme = new Theme();
