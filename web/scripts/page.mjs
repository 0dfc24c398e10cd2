// Checks that the committed dist/page matches a fresh build of its source.
import { mkdtemp, readdir, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { build } from 'vite';

const web = fileURLToPath(new URL('..', import.meta.url));
const committed = join(web, 'dist/page');

async function filesOf(folder) {
  const entries = await readdir(folder, { recursive: true, withFileTypes: true });
  const names = entries.filter((entry) => entry.isFile()).map((entry) => join(entry.parentPath, entry.name));
  return new Map(await Promise.all(names.map(async (name) => [name.slice(folder.length + 1), await readFile(name)])));
}

const fresh = await mkdtemp(join(tmpdir(), 'parlor-page-'));
try {
  await build({ root: web, logLevel: 'error', build: { outDir: fresh, emptyOutDir: true } });
  const [wanted, found] = await Promise.all([filesOf(fresh), filesOf(committed)]);
  const names = new Set([...wanted.keys(), ...found.keys()]);
  const others = [...names].filter((name) => !found.get(name)?.equals(wanted.get(name) ?? Buffer.of()));
  if (others.length) {
    console.error(`web/dist/page is not what its source gives (${others.sort().join(', ')}): run \`make web\` and commit it`);
    process.exitCode = 1;
  }
} finally {
  await rm(fresh, { recursive: true });
}
