/** The rules for `core` and for components. Those for all TypeScript are in `.oxlintrc.json`. */
import { defineConfig } from 'eslint/config';
import svelte from 'eslint-plugin-svelte';
import tseslint from 'typescript-eslint';
import plainCode from './scripts/check/plain-code.js';
import svelteConfig from './src-renderer/svelte.config.js';

/** Nondeterministic globals. Protocol code must not use them, because they break replay from a seed. */
const impureGlobals = [
  'Date',
  'Promise',
  'WeakRef',
  'FinalizationRegistry',
  'Atomics',
  'SharedArrayBuffer',
  'Intl',
  'setTimeout',
  'setInterval',
  'setImmediate',
  'clearTimeout',
  'clearInterval',
  'queueMicrotask',
  'performance',
  'crypto',
  'process',
  'console',
  'fetch',
  'globalThis',
  'Buffer',
].map((name) => ({
  name,
  message: 'core is a function of its inputs: time, randomness and results come in as inputs.',
}));

const impureSyntax = [
  [
    'FunctionDeclaration[async=true], FunctionExpression[async=true], ArrowFunctionExpression[async=true]',
    'async functions',
  ],
  ['AwaitExpression', 'await'],
  ['ForOfStatement[await=true]', 'for await'],
  ['ImportExpression', 'dynamic imports'],
  [
    'TSTypeReference[typeName.name=/^(Promise|PromiseLike|WeakRef|Date)$/]',
    'promises, weak references and dates as types',
  ],
  [
    'CallExpression[callee.property.name=/^(localeCompare|toLocaleString|toLocaleLowerCase|toLocaleUpperCase)$/]',
    'locale-sensitive calls',
  ],
].map(([selector, what]) => ({ selector, message: `core has no ${what}: what happens later arrives as an input.` }));

export default defineConfig(
  {
    files: ['src-main/core/**/*.ts'],
    extends: [tseslint.configs.base],
    linterOptions: { noInlineConfig: true },
    rules: {
      'no-restricted-globals': ['error', ...impureGlobals],
      'no-restricted-properties': [
        'error',
        { object: 'Math', property: 'random', message: 'draw from the seeded Random that the machine was given.' },
      ],
      'no-restricted-syntax': ['error', ...impureSyntax],
    },
  },
  {
    files: ['src-renderer/**/*.svelte', 'src-renderer/**/*.svelte.ts'],
    extends: [...svelte.configs.recommended],
    languageOptions: { parserOptions: { parser: tseslint.parser, svelteConfig } },
    plugins: { 'plain-code': plainCode },
    rules: {
      'plain-code/no-literal-spread': 'error',
      'plain-code/no-parallel-assignment': 'error',
      // URL objects are only used for parsing, so they need not be reactive.
      'svelte/prefer-svelte-reactivity': 'off',
      'svelte/no-at-html-tags': 'error',
      // Pages are same-origin fragments of one file; there is no base path to resolve.
      'svelte/no-navigation-without-resolve': 'off',
    },
  },
);
