// The service worker. When a page is opened while the server is away, it answers with a page that says so. It stores
// nothing, so it can neither keep personal data nor serve an old page after an upgrade.

/** What a proxy answers in place of the server. */
const PROXY_ERRORS = [502, 503, 504];
const ASK_MS = 2000;

const STYLE = `
  body { display: grid; place-content: center; min-height: 90dvh; margin: 0 1.5rem; text-align: center;
    font: 1.0625rem/1.5 system-ui, sans-serif; background: #dfe7df; color: #14261f; }
  h1 { font-weight: 500; line-height: 1.2; }
  p { max-width: 30rem; }
  @media (prefers-color-scheme: dark) { body { background: #0f1d18; color: #f3eee2; } }`;

const SCRIPT = `
  async function ask() {
    const answer = await fetch('/health', { signal: AbortSignal.timeout(10000) }).catch(() => null);
    if (answer && !${JSON.stringify(PROXY_ERRORS)}.includes(answer.status)) location.reload();
    else setTimeout(ask, ${ASK_MS});
  }
  setTimeout(ask, ${ASK_MS});`;

function awayPage() {
  const nonce = crypto.randomUUID();
  const page = `<!doctype html>
<html lang="en">
<meta charset="utf-8">
<meta name="viewport" content="width=device-width, initial-scale=1">
<title>The server is away · Parlor</title>
<style nonce="${nonce}">${STYLE}</style>
<main>
  <h1>The server is away</h1>
  <p>Parlor is not running, or this device has no connection to it. This page opens by itself when the server is back.</p>
</main>
<script nonce="${nonce}">${SCRIPT}</script>
</html>`;
  const headers = {
    'content-type': 'text/html; charset=utf-8',
    'cache-control': 'no-store',
    'content-security-policy': `default-src 'none'; connect-src 'self'; style-src 'nonce-${nonce}'; script-src 'nonce-${nonce}'`,
  };
  return new Response(page, { status: 503, headers });
}

async function navigate(event) {
  try {
    // The preloaded request is the browser's own, so the server sees its true origin and cookies.
    const answer = (await event.preloadResponse) ?? (await fetch(event.request));
    const isOwn = answer.headers.get('content-type')?.includes('json');
    return PROXY_ERRORS.includes(answer.status) && !isOwn ? awayPage() : answer;
  } catch {
    return awayPage();
  }
}

self.addEventListener('install', () => self.skipWaiting());
self.addEventListener('activate', (event) => event.waitUntil(self.registration.navigationPreload?.enable()));
self.addEventListener('fetch', (event) => {
  if (event.request.mode === 'navigate' && event.request.method === 'GET') event.respondWith(navigate(event));
});
