import assert from 'node:assert/strict';
import { execFile, spawn, type ChildProcess, type ExecFileException } from 'node:child_process';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { promisify } from 'node:util';
import { patienceMs, type ClientKind } from './client.ts';

/** With this code, `mail send` has stopped waiting for a machine that is away. The message stays in the outbox. */
const timedOutExitCode = 8;

/** The package of this version. */
export const thisVersion = join(import.meta.dirname, '../../..');

const withoutSender = (line: string): string => line.slice(line.indexOf('\t') + 1);

export const argumentsFor = (release: string, home: string, args: readonly string[]): string[] => [
  join(release, 'scripts/skein.cjs'),
  '--home',
  home,
  ...args,
];

/** Runs the command line of the package at `release`, and returns what it prints. */
export async function runSkein(
  release: string,
  home: string,
  args: readonly string[],
  { cwd = home, input = '' } = {},
): Promise<string> {
  const running = promisify(execFile)(process.execPath, argumentsFor(release, home, args), {
    cwd,
    timeout: patienceMs,
  });
  running.child.stdin?.end(input);
  return (await running).stdout.trim();
}

export const commandLineClient: ClientKind = async (release, home) => {
  const skein = (...args: string[]) => runSkein(release, home, args);
  const listeners: ChildProcess[] = [];

  /** A listener that ends by itself ends the test. */
  function keepRunning(args: readonly string[], onLine: (line: string) => void = () => undefined): void {
    const child = spawn(process.execPath, argumentsFor(release, home, args), { stdio: ['ignore', 'pipe', 'pipe'] });
    let remarks = '';
    child.stderr.on('data', (chunk: Buffer) => (remarks += chunk.toString()));
    child.on('close', () => assert(child.killed, `skein ${args.join(' ')} has ended: ${remarks}`));
    createInterface({ input: child.stdout }).on('line', onLine);
    listeners.push(child);
  }

  return {
    put: async (key, value) => void (await skein('kv', 'put', key, value)),
    get: (key) => skein('kv', 'get', key),
    lockToken: async (name) => Number(await skein('lock', name, '--', 'printenv', 'SKEIN_FENCING_TOKEN')),
    async submit(cwd, command, output) {
      const args = ['submit', '--each-file', '*.txt', '--output', output, '--into', 'out', '--', ...command];
      return Number(await runSkein(release, home, args, { cwd }));
    },
    wait: async (job) => void (await skein('wait', String(job))),
    runInProject: async (cwd, command) => void (await runSkein(release, home, ['here', '--', ...command], { cwd })),
    publish: async (topic, body) => void (await skein('topic', 'pub', topic, body)),
    async send(machine, box, body) {
      await skein('mail', 'send', machine, box, body).catch((error: ExecFileException) => {
        if (error.code !== timedOutExitCode) throw error;
      });
    },
    enqueue: async (queue, body) => void (await skein('queue', 'put', queue, body)),
    call: (service, input) => runSkein(release, home, ['call', service], { input }),
    async listen(name, heard) {
      const printLine = ['--', 'sh', '-c', 'echo "$(cat)"'];
      // The process may subscribe only after the first post.
      keepRunning(['topic', 'sub', name, '--since', '1h'], (line) => heard('topic', withoutSender(line)));
      keepRunning(['mail', 'read', name, '--follow', ...printLine], (line) => heard('mail', line));
      keepRunning(['queue', 'take', name, ...printLine], (line) => heard('queue', line));
      keepRunning(['serve', name, '--', 'tr', 'a-z', 'A-Z']);
    },
    async close() {
      for (const child of listeners) child.kill();
    },
  };
};
