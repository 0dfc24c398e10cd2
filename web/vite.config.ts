import { readFileSync } from 'node:fs';
import { svelte } from '@sveltejs/vite-plugin-svelte';
import type { Plugin } from 'vite';
import { defineConfig } from 'vitest/config';

/** The server that `npm run dev` shows: start it with `parlor up`. */
const server = process.env['PARLOR_URL'] ?? 'http://127.0.0.1:8000';

/** Puts the licences of the fonts beside those of the scripts, which Vite collects itself. */
function fontLicences(...fonts: string[]): Plugin {
  return {
    name: 'font-licences',
    generateBundle() {
      const source = fonts
        .map((font) => readFileSync(new URL(`node_modules/${font}/LICENSE`, import.meta.url), 'utf8').trim())
        .join('\n\n---\n\n');
      this.emitFile({ type: 'asset', fileName: 'licences-fonts.txt', source: `${source}\n` });
    },
  };
}

/** Asks for the styles before all else: on a slow line they alone stand between a visitor and the first content. */
function stylesFirst(): Plugin {
  return {
    name: 'styles-first',
    apply: 'build',
    transformIndexHtml: {
      order: 'post',
      handler(html) {
        const styles = html.match(/<link rel="stylesheet"[^>]*>\s*/g) ?? [];
        return styles
          .reduce((rest, style) => rest.replace(style, ''), html)
          .replace('<link', `${styles.join('')}<link`)
          .replace(/<(script type="module"|link rel="modulepreload")/g, '$& fetchpriority="low"');
      },
    },
  };
}

export default defineConfig({
  plugins: [svelte(), stylesFirst(), fontLicences('@fontsource-variable/jost', '@fontsource/newsreader')],
  build: {
    outDir: 'dist/page',
    target: 'es2022',
    // The policy of the page allows no inline script and no data: font or style.
    assetsInlineLimit: 0,
    modulePreload: { polyfill: false },
    rolldownOptions: {
      output: {
        // What every page needs is one file: a browser asks for only six at a time.
        codeSplitting: { groups: [{ name: 'house', tags: ['$initial'] }] },
        // That file names nearly all others, and hashes don't compress.
        chunkFileNames: 'assets/[name]-[hash:7].js',
        assetFileNames: 'assets/[name]-[hash:7][extname]',
      },
    },
    sourcemap: false,
    license: { fileName: 'licences.md' },
  },
  server: { proxy: { '/api': server, '/openapi.json': server, '/docs': server } },
  test: { include: ['src/**/*.test.ts'], environment: 'node' },
});
