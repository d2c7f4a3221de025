/**
 * Bundles the desktop app: the main process, the preload script, the node process with its spawn helper and worker
 * thread, and the CLI.
 */
import { globSync } from 'node:fs';
import { cp, rm } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { InlineConfig } from 'vite';
import { bundledLicences } from './bundled-licences.ts';
import { messagesAsJson } from './messages-as-json.ts';

const root = fileURLToPath(new URL('../..', import.meta.url));

/**
 * Each bundle includes everything except Node's built-in modules and `electron`, so the packaged app needs no
 * node_modules.
 */
const bundles = [
  { name: 'main', entry: 'src-main/hosts/electron/main.ts', file: 'main/main.js', format: 'es' },
  { name: 'preload', entry: 'src-main/preload/preload.ts', file: 'preload/preload.cjs', format: 'cjs' },
  { name: 'node', entry: 'src-main/hosts/node/main.ts', file: 'node/main.js', format: 'es' },
  // The spawn helper and the worker thread go next to the node bundle, where the code that starts them looks for them.
  {
    name: 'spawn-helper',
    entry: 'src-main/adapters/process/spawn-helper.ts',
    file: 'node/spawn-helper.js',
    format: 'es',
  },
  {
    name: 'terminal-host',
    entry: 'src-main/adapters/process/terminal-host.ts',
    file: 'node/terminal-host.js',
    format: 'es',
  },
  { name: 'port-helper', entry: 'src-main/adapters/process/port-helper.ts', file: 'node/port-helper.js', format: 'es' },
  {
    name: 'file-worker',
    entry: 'src-main/adapters/disk/blobs/file-worker.ts',
    file: 'node/file-worker.js',
    format: 'es',
  },
  { name: 'view-server', entry: 'src-main/compose/view-server.ts', file: 'node/view-server.js', format: 'es' },
  // The CLI is CommonJS so that it loads only the parts of Node it uses: an ES import evaluates all exports of a
  // built-in module.
  { name: 'cli', entry: 'src-main/hosts/cli/main.ts', file: 'cli/main.cjs', format: 'cjs' },
  { name: 'client', entry: 'src-main/hosts/client/main.ts', file: 'client/main.js', format: 'es' },
] as const;

type Bundle = (typeof bundles)[number];

/** The folder that everything is built into. */
export const builtFolder = join(root, 'out');

/**
 * Builds all bundles, by default into `out/`, and returns their paths.
 * @throws Error if a source does not compile; the message names the file and line.
 */
export const buildDesktop = (into = builtFolder): Promise<readonly string[]> => buildInto(into, bundles);

/** Builds what the app needs to run from the checkout. The client's types would take seconds. */
export const buildApp = (): Promise<readonly string[]> =>
  buildInto(
    builtFolder,
    bundles.filter(({ name }) => name !== 'client'),
  );

/** Builds the CLI, the node process and the client library, and removes the desktop-only bundles from `out/`. */
export async function buildHeadless(): Promise<void> {
  const isNeeded = ({ file }: Bundle): boolean => /^(cli|node|client)\//.test(file);
  for (const { file } of bundles.filter((bundle) => !isNeeded(bundle)))
    await rm(dirname(join(builtFolder, file)), { recursive: true, force: true });
  await buildInto(builtFolder, bundles.filter(isNeeded));
}

/**
 * Builds only the node process, with its spawn helper and worker thread, into `into`. Returns the path of the node
 * bundle.
 */
export const buildNodeBundle = (into: string): Promise<string> => buildFolder('node', into);

/** Builds only the CLI into `into` and returns the path of its bundle. */
export const buildCommandLine = (into: string): Promise<string> => buildFolder('cli', into);

/** Builds only the client library, without type declarations, into `into`. Returns the path of its module. */
export const buildClient = (into: string): Promise<string> => buildFolder('client', into);

async function buildFolder(folder: string, into: string): Promise<string> {
  const [file = ''] = await buildInto(
    into,
    bundles.filter(({ file }) => file.startsWith(`${folder}/`)),
  );
  return file;
}

async function buildInto(into: string, chosen: readonly Bundle[]): Promise<readonly string[]> {
  const { build } = await import('vite');
  const folders = new Set(chosen.map((bundle) => bundle.file.split('/')[0] ?? ''));
  for (const folder of folders) await rm(join(into, folder), { recursive: true, force: true });
  for (const bundle of chosen) await build(viteConfigFor(bundle, into));
  // The example job files are the node's built-in recipes.
  if (folders.has('node')) await cp(join(root, 'examples', 'jobs'), join(into, 'node', 'jobs'), { recursive: true });
  const services = join(root, 'src-main', 'services');
  for (const script of folders.has('node') ? globSync('programs/*/scripts/*.*', { cwd: services }) : [])
    await cp(join(services, script), join(into, 'node', script));
  if (folders.has('node')) await copyNodePty(join(into, 'node', 'node-pty'));
  // Users install the client from `out/client`, so no build may leave only a part of it there.
  if (folders.has('client') && into === builtFolder) {
    const { writeClientPackage } = await import('./client-package.ts');
    await writeClientPackage(join(into, 'client'));
  }
  return chosen.map((bundle) => join(into, bundle.file));
}

/** node-pty loads its binaries by path, so it cannot be bundled. Without debug symbols, those of all systems take 1 MB. */
async function copyNodePty(into: string): Promise<void> {
  const filter = (path: string): boolean => !/\.(pdb|map|test\.js)$|conpty$/.test(path);
  for (const name of ['package.json', 'LICENSE', 'lib', 'prebuilds'])
    await cp(join(root, 'node_modules', 'node-pty', name), join(into, name), { recursive: true, filter });
}

function viteConfigFor(bundle: Bundle, into: string): InlineConfig {
  const [folder = '', file = ''] = bundle.file.split('/');
  return {
    configFile: false,
    root,
    logLevel: 'warn',
    publicDir: false,
    plugins: [
      // Only the `main.*` bundles contain third-party code.
      file.startsWith('main.') && bundledLicences(),
      bundle.name === 'cli' && messagesAsJson(),
    ],
    ssr: { noExternal: true, external: ['electron'], target: 'node' },
    define: { 'process.env.NODE_ENV': '"production"' },
    build: {
      ssr: true,
      target: 'node26',
      outDir: join(into, folder),
      emptyOutDir: false,
      reportCompressedSize: false,
      rolldownOptions: {
        input: join(root, bundle.entry),
        external: ['electron'],
        output: {
          format: bundle.format,
          entryFileNames: file,
          chunkFileNames: bundle.format === 'cjs' ? '[name].cjs' : '[name].js',
          // V8 keeps a script's source in memory while it runs, at two bytes per character unless it is all ASCII.
          comments: { legal: true, annotation: false, jsdoc: false },
          minify: { compress: false, mangle: false, codegen: { removeWhitespace: false, asciiOnly: true } },
          // What is imported on demand then costs nothing at start-up.
          codeSplitting: bundle.name === 'cli' || bundle.name === 'client',
        },
      },
    },
  };
}

if (process.argv[1] === fileURLToPath(import.meta.url)) {
  for (const file of await buildDesktop()) process.stdout.write(`built ${file}\n`);
}
