import { execFile } from 'node:child_process';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { expect, it, onTestFinished } from 'vitest';
import { exitCodes } from '../../../../../src-main/hosts/cli/exit-codes.ts';
import { cliHarness } from '../cli-harness.ts';
import { fakeServices } from '../../../api/fake-services.ts';

const program = join(import.meta.dirname, '../../../../../src-main/hosts/cli/main.ts');
/** Half of the time that the command waits for a node that neither exits nor responds. */
const promptlyMs = 15_000;

it('skein daemon start promptly reports why the node exited, and exits too', { timeout: 2 * promptlyMs }, async () => {
  const home = await mkdtemp(join(tmpdir(), 'skein-daemon-'));
  onTestFinished(() => rm(home, { recursive: true, force: true }));
  const started = promisify(execFile)(process.execPath, [program, 'daemon', 'start', '--port', '99999'], {
    env: { ...process.env, SKEIN_HOME: home },
    timeout: promptlyMs,
  });
  await expect(started).rejects.toMatchObject({
    code: exitCodes.error,
    stderr: expect.stringContaining('--port cannot be “99999”') as string,
  });
});

it('skein init starts the node if none is running', { timeout: 4 * promptlyMs }, async () => {
  const home = await mkdtemp(join(tmpdir(), 'skein-first-'));
  const skein = (...words: string[]) =>
    promisify(execFile)(process.execPath, [program, ...words], { env: { ...process.env, SKEIN_HOME: home } });
  onTestFinished(async () => {
    await skein('daemon', 'stop');
    await rm(home, { recursive: true, force: true });
  });
  const { stderr } = await skein('init', 'first');
  expect(stderr).toMatch(/Started the node .*\nCreated the swarm “first”/s);
  expect((await skein('run', '--', 'echo', 'hello')).stdout).toBe('hello\n');
});

it('skein daemon stop says so if it could not count the tasks', async () => {
  const harness = await cliHarness({ swarm: { overview: () => Promise.reject(new Error('busy')) } });
  onTestFinished(() => harness.stop());
  expect((await harness.start(['daemon', 'stop']).result).err).toContain('some may have been interrupted');
});

it.each([
  { total: 2, reachable: 1, needed: 1, warns: true },
  { total: 3, reachable: 3, needed: 2, warns: false },
  { total: 3, reachable: 2, needed: 2, warns: false },
  { total: 1, reachable: 1, needed: 1, warns: false },
])('skein daemon stop on a voter explains the vote if others need it: %j', async ({ total, warns, ...counts }) => {
  const frame = await fakeServices({}).swarm.overview({ signal: new AbortController().signal });
  const voters = Array.from({ length: 2 * counts.needed - 1 }, (_, index) => ({
    node: index === 0 ? frame.view.self : { ...frame.view.self, id: `other-${index}` },
    rank: 1,
    reachable: index < counts.reachable,
  }));
  const quorum = { ...counts, mayFail: counts.reachable - counts.needed, voters };
  const view = { ...frame.view, members: { total, reachable: total }, quorum };
  const harness = await cliHarness({ swarm: { overview: async () => ({ ...frame, view }) } });
  onTestFinished(() => harness.stop());
  expect((await harness.skein(['daemon', 'stop'])).err.includes('skein peer pin NAME home-base')).toBe(warns);
});
