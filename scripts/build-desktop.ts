/** Builds the programs of the desktop app: its main process, the preload script, the node process with its helper and thread, and the command line. */
import { cp, rm } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { InlineConfig } from 'vite';

const root = fileURLToPath(new URL('..', import.meta.url));

/** One file each, with everything inside but Node's own modules and `electron`: the packaged app needs no node_modules. */
const programs = [
  { name: 'main', entry: 'src-main/hosts/electron/main.ts', file: 'main/main.js', format: 'es' },
  { name: 'preload', entry: 'src-main/preload/preload.ts', file: 'preload/preload.cjs', format: 'cjs' },
  { name: 'node', entry: 'src-main/hosts/node/main.ts', file: 'node/main.js', format: 'es' },
  // Beside the node's program, because the parts that start them look for them there.
  {
    name: 'spawn-helper',
    entry: 'src-main/adapters/process/spawn-helper.ts',
    file: 'node/spawn-helper.js',
    format: 'es',
  },
  {
    name: 'tree-thread',
    entry: 'src-main/adapters/disk/contents/tree-thread.ts',
    file: 'node/tree-thread.js',
    format: 'es',
  },
  // As a CommonJS module it loads no part of Node that it does not use: imported ones come with all their exports.
  { name: 'cli', entry: 'src-main/hosts/cli/main.ts', file: 'cli/main.cjs', format: 'cjs' },
  { name: 'client', entry: 'src-main/hosts/client/main.ts', file: 'client/main.js', format: 'es' },
] as const;

type Program = (typeof programs)[number];

/** The folder that everything is built into. */
export const builtFolder = join(root, 'out');

/**
 * Builds all programs, by default into `out/`, and returns the paths they have there.
 * @throws Error when a source is refused; its message names the file and line.
 */
export const buildDesktop = (into = builtFolder): Promise<readonly string[]> => buildInto(into, programs);

/** Builds the command line, the node process and the tools for programs, and leaves nothing in `out/` that only the desktop app needs. */
export async function buildHeadless(): Promise<void> {
  const isNeeded = ({ file }: Program): boolean => /^(cli|node|client)\//.test(file);
  for (const { file } of programs.filter((program) => !isNeeded(program)))
    await rm(dirname(join(builtFolder, file)), { recursive: true, force: true });
  await buildInto(builtFolder, programs.filter(isNeeded));
}

/** Builds only the node process with its helper and thread, into another folder, and returns the path of the node's program. */
export const buildNodeProgram = (into: string): Promise<string> => buildFolder('node', into);

/** Builds only the command line, into another folder, and returns the path of its program. */
export const buildCommandLine = (into: string): Promise<string> => buildFolder('cli', into);

/** Builds only the tools for programs, without their types, into another folder, and returns the path of their module. */
export const buildClient = (into: string): Promise<string> => buildFolder('client', into);

async function buildFolder(folder: string, into: string): Promise<string> {
  const [file = ''] = await buildInto(
    into,
    programs.filter(({ file }) => file.startsWith(`${folder}/`)),
  );
  return file;
}

async function buildInto(into: string, chosen: readonly Program[]): Promise<readonly string[]> {
  const { build } = await import('vite');
  const folders = new Set(chosen.map((program) => program.file.split('/')[0] ?? ''));
  for (const folder of folders) await rm(join(into, folder), { recursive: true, force: true });
  for (const program of chosen) await build(configOf(program, into));
  // Offered by the node from the start.
  if (folders.has('node')) await cp(join(root, 'examples', 'jobs'), join(into, 'node', 'jobs'), { recursive: true });
  return chosen.map((program) => join(into, program.file));
}

function configOf(program: Program, into: string): InlineConfig {
  const [folder = '', file = ''] = program.file.split('/');
  return {
    configFile: false,
    root,
    logLevel: 'warn',
    publicDir: false,
    ssr: { noExternal: true, external: ['electron'], target: 'node' },
    define: { 'process.env.NODE_ENV': '"production"' },
    build: {
      ssr: true,
      // These also run on the machine's own Node.
      target: program.name === 'cli' || program.name === 'client' ? 'node20' : 'node24',
      outDir: join(into, folder),
      emptyOutDir: false,
      reportCompressedSize: false,
      // The others hold nothing from outside.
      license: file.startsWith('main.') && { fileName: 'licenses.md' },
      rolldownOptions: {
        input: join(root, program.entry),
        external: ['electron'],
        output: {
          format: program.format,
          entryFileNames: file,
          chunkFileNames: '[name].cjs',
          // The engine keeps the text of a program for as long as it runs, in twice the room where it is not all ASCII.
          comments: { legal: true, annotation: false, jsdoc: false },
          minify: { compress: false, mangle: false, codegen: { removeWhitespace: false, asciiOnly: true } },
          codeSplitting: program.name === 'cli',
        },
      },
    },
  };
}

if (process.argv[1] === fileURLToPath(import.meta.url)) {
  for (const file of await buildDesktop()) process.stdout.write(`built ${file}\n`);
}
