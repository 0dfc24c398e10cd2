// Registers the service worker, public/sw.js. Browsers have one only for https and for localhost.

const SCRIPT = '/sw.js';

/** Browsers with Trusted Types require a policy for a script's URL. The page's content security policy names it. */
export interface Policies {
  createPolicy(name: string, rules: { createScriptURL: () => string }): { createScriptURL: (url: string) => string };
}

export function registerWorker(): void {
  const policies = (globalThis as { trustedTypes?: Policies }).trustedTypes;
  const trusted = policies?.createPolicy('parlor-service-worker', { createScriptURL: () => SCRIPT });
  // The page works without it, for example in a private window that refuses workers.
  navigator.serviceWorker?.register(trusted?.createScriptURL(SCRIPT) ?? SCRIPT).catch(() => undefined);
}
