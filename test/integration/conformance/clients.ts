import { spawn } from 'node:child_process';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { buildClient, buildCommandLine } from '../../../scripts/build/build-desktop.ts';

export const clients = ['cli', 'typescript', 'python'] as const;

/** If the file `NAME.pids` exists, the work of an operation starts a child process, and adds both ids to that file. */
function commandOf(operation: string, name: string): string[] {
  const spawnChildren = `if [ -e ${name}.pids ]; then setsid sleep 600 & echo $$ $! >> ${name}.pids; fi`;
  const work = (first: string) => [
    '--',
    'sh',
    '-c',
    `${spawnChildren}; ${first}; until [ -e ${name}.go ]; do sleep 0.2; done`,
  ];
  const limit = ['--timeout', '1s', '--json'];
  // Like most servers, it exits with 0 when it is asked to stop.
  const lead = [
    '--delay',
    '0s',
    '--',
    'sh',
    '-c',
    `trap "exit 0" TERM; ${spawnChildren}; echo $SKEIN_FENCING_TOKEN; sleep 600 & wait`,
  ];
  return {
    lock: ['lock', name, '--', 'echo', 'ran'],
    semaphore: ['lock', name, '--slots', '1', '--', 'echo', 'ran'],
    hold: ['lock', name, ...lead],
    latch: ['lock', 'latch', name, ...lead],
    barrier: ['lock', 'barrier', name, '--parties', '2', ...work('echo ran')],
    timed_barrier: ['lock', 'barrier', name, '--parties', '2', '--timeout', '8s', ...work('echo ran')],
    enqueue: ['queue', 'put', name, 'pay'],
    watch: ['kv', 'watch', '--key', name],
    take: ['queue', 'take', name, ...work('echo $(cat)')],
    subscribe: ['topic', 'sub', name],
    family: ['topic', 'sub', '--prefix', `${name}/`],
    mail: ['mail', 'read', name, '--follow', ...work('echo $(cat)')],
    serve: [
      'serve',
      name,
      '--',
      'sh',
      '-c',
      `if [ $SKEIN_CALL_PATH = /slow ]; then ${spawnChildren}; wait; fi; echo served`,
    ],
    job: ['wait', name],
    redirected: ['call', '-n', name, '/orders'],
    frozen_get: ['kv', 'get', name, ...limit],
    frozen_put: ['kv', 'put', name, '1', ...limit],
    frozen_send: ['mail', 'send', 'laptop', name, '1', ...limit],
    frozen_lock: ['lock', name, ...limit, '--', 'echo', 'ran'],
    frozen_barrier: ['lock', 'barrier', name, '--parties', '2', ...limit],
    frozen_subscribe: ['topic', 'sub', name, ...limit],
    frozen_call: ['call', '-n', name, ...limit],
    frozen_job: ['wait', '1', ...limit],
  }[operation]!;
}

/** Builds the clients into `cwd`, unless `SKEIN_TEST_CLIENTS` names an installed package, such as an earlier release. */
export async function prepareClients(cwd: string, home: string) {
  const installed = process.env['SKEIN_TEST_CLIENTS'];
  const out = join(installed ?? cwd, 'out');
  if (installed === undefined) await Promise.all([buildCommandLine(out), buildClient(out)]);
  const here = import.meta.dirname;
  const env = { ...process.env, SKEIN_HOME: home, PYTHONPATH: join(installed ?? join(here, '../../..'), 'python') };
  const library = pathToFileURL(join(out, 'client/main.js')).href;
  return (client: (typeof clients)[number], operation: string, name: string) => {
    const [file, ...args] = {
      cli: [process.execPath, join(out, 'cli/main.cjs'), ...commandOf(operation, name)],
      typescript: [process.execPath, join(here, 'program.mjs'), library, operation, name],
      python: ['/usr/bin/python3', '-uB', join(here, 'program.py'), operation, name],
    }[client];
    const child = spawn(file!, args, { cwd, env, stdio: ['ignore', 'pipe', 'pipe'], detached: true });
    let output = '';
    let errors = '';
    child.stdout.on('data', (text) => (output += String(text)));
    child.stderr.on('data', (text) => (errors += String(text)));
    return {
      /** The last column of each line. */
      lines: () => output.match(/[^\t\n]+(?=\n)/g)?.slice() ?? [],
      output: () => output,
      errors: () => errors,
      exit: () => child.exitCode ?? child.signalCode,
      kill: (signal: NodeJS.Signals) => child.kill(signal),
    };
  };
}

export type Program = ReturnType<Awaited<ReturnType<typeof prepareClients>>>;
