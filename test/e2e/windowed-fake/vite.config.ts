import { fileURLToPath } from 'node:url';
import { svelte } from '@sveltejs/vite-plugin-svelte';
import tailwindcss from '@tailwindcss/vite';
import { defineConfig } from 'vite';

const here = (path: string): string => fileURLToPath(new URL(path, import.meta.url));

/**
 * Builds the UI with the fake backend the same way as the product, but into a separate folder so that the fake is never
 * shipped.
 */
export default defineConfig({
  root: here('.'),
  base: './',
  publicDir: here('../../../src-renderer/public'),
  plugins: [tailwindcss(), svelte({ configFile: here('../../../src-renderer/svelte.config.js') })],
  build: {
    outDir: here('../../../out/windowed-fake'),
    emptyOutDir: true,
    target: 'es2024',
    cssTarget: ['chrome140', 'firefox140', 'safari18'],
    assetsInlineLimit: 0,
    modulePreload: { polyfill: false },
  },
});
