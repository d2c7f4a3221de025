/** A worker without a sandbox, for which one folder is on a disk of its own. It shares all others with the submitter. */
import { spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import { NodeProcess } from '../../../scripts/swarm/node-process.ts';
import { household } from './household.ts';

describe.runIf(spawnSync('unshare', ['-rm', 'true']).status === 0)('a result outside the folder', () => {
  const root = mkdtempSync(join(tmpdir(), 'skein-outside-'));
  const own = join(root, 'own');
  const shared = join(root, 'shared');
  for (const path of [own, shared]) mkdirSync(path);
  const inside = ['unshare', '-rm', 'sh', '-ec', 'mount -t tmpfs own "$0"; exec "$@"', own];
  afterAll(() => rmSync(root, { recursive: true, force: true }));
  const { folder } = household(['ada', 'bob'], {
    build: (name, home) => new NodeProcess({ name, home, ...(name === 'bob' && { inside }) }),
  });
  const run = 'skein run --on bob';
  const failing = (command: string): string => `if ${command} 2>&1; then exit 1; fi`;

  it('fails the task if it stays on the worker, also when it is written again', async () => {
    const { sh } = await folder({ 'a.txt': 'a' });
    for (const command of [`cp a.txt ${own}/a.txt`, `cp a.txt ${own}`, `sh -c 'cat a.txt >> ${own}/a.txt'`])
      expect(await sh(failing(`${run} -- ${command}`))).toContain(`wrote ${own}/a.txt, which is outside`);
  });

  it('is not mistaken for an older file of the submitter', async () => {
    const { sh } = await folder();
    const said = await sh(`echo old > ${own}/old; ${failing(`${run} -- sh -c 'sleep 2.5; echo new > ${own}/old'`)}`);
    expect(said).toContain(`wrote ${own}/old`);
  });

  it.each([`${run} --project`, 'skein here --on bob'])('keeps the originals with %s', async (skein) => {
    const { sh } = await folder({ 'data/a.txt': 'a' });
    const said = await sh(failing(`${skein} -- sh -c 'tar czf ${own}/x.tgz data && rm -r data'`));
    expect(said).toContain(`wrote ${own}/x.tgz`);
    expect(await sh('cat data/a.txt')).toBe('a');
  });

  it('is fine on a shared disk, as a scratch file, and in a job about the machine', async () => {
    const { sh } = await folder({ 'a.txt': 'a' });
    const said = await sh(`${run} -- cp a.txt ${shared}/a.txt; cat ${shared}/a.txt
      ${run} -- sh -c 'echo b > ${own}/gone; rm ${own}/gone; echo b > /dev/null'
      ${run} -- sh -c 'echo c > ${own}/step; cat ${own}/step'
      ${run} --real-home -- sh -c 'printf d > ${own}/kept'
      ${run} -- cat ${own}/kept`);
    expect(said.replaceAll('\n', '')).toContain('acd');
  });
});
