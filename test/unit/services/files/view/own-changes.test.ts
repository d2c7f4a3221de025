import { rm } from 'node:fs/promises';
import { describe, expect, it } from 'vitest';
import { systemClock } from '../../../../../src-main/adapters/system/system-clock.ts';
import { AttemptSource } from '../../../../../src-main/services/files/view/attempt-source.ts';
import { JobConsent } from '../../../../../src-main/services/files/view/job-consent.ts';
import { OwnChanges } from '../../../../../src-main/services/files/view/own-changes.ts';
import { childOf, toViewPath } from '../../../../../src-main/services/files/view/view-paths.ts';
import { tick } from '../../../../folder-model/faulty-disk.ts';
import type { Operation } from '../../../../folder-model/generated-jobs.ts';
import { failingInEnglish } from '../../../failing-in-english.ts';
import { undoStoreIn } from '../../fakes.ts';
import { append, files, folder, root, save, submit, submitter, useFolder, write } from '../results/folder-fixture.ts';
import { never, User, worker } from './submitter-disk.ts';

useFolder();

const before = { 'a.txt': 'old\n', 'log.txt': 'first\n', 'src/b.txt': 'b\n' };
const remove = (...names: string[]): Operation => ({
  text: 'remove',
  run: (tree) => names.forEach((name) => tree.delete(name)),
});
const move = (from: string, to: string): Operation => ({
  text: 'move',
  run: (tree) => void tree.set(to, tree.get(from)!).delete(from),
});

/** A job with real delivery, whose attempts read the folder through a source. */
async function jobWith(tasks: readonly (readonly Operation[])[]) {
  await save(before);
  const job = await submit(tasks, { apply: true, appendsTo: ['log.txt'] });
  const asOf = systemClock.wall();
  await expect.poll(() => tick(root), { interval: 1 }).toBeGreaterThan(asOf + 1);
  const { store } = submitter;
  const log = undoStoreIn(`${root}/home`, store).logOf(job.id, job.manifest, folder);
  const ownChanges = new OwnChanges({ logs: () => [log], finishWrites: async () => undefined }, store);
  const consent = await JobConsent.of(
    {
      job: job.id,
      isSingleTask: false,
      folder,
      root: folder,
      typed: [],
      exclude: { base: folder, patterns: [] },
      answers: [],
    },
    { home: root, nodeHome: `${root}/home`, temporary: null, env: {} },
    new User(),
  );
  const options = { consent, worker, program: 'make', userFiles: store.userFiles, clock: systemClock, ended: never };
  return { job, log, attempt: () => new AttemptSource({ ...options, asOf, ownChanges }) };
}

/** Reads every file as a task would. */
async function filesIn(source: AttemptSource, path = toViewPath(folder), prefix = ''): Promise<Record<string, string>> {
  const found: Record<string, string> = {};
  for (const { name, entry } of (await source.listAhead(path)) ?? []) {
    const file = { path: childOf(path, name), version: entry.version };
    expect(await source.lookUp(file.path)).toEqual(entry);
    if (entry.type === 'folder') Object.assign(found, await filesIn(source, file.path, `${prefix}${name}/`));
    else found[prefix + name] = Buffer.from(await source.read(file, 0, entry.bytes, never)).toString();
  }
  return found;
}

describe('a job’s own changes', () => {
  it('are hidden from its later tasks after each delivery, and after the job is settled', async () => {
    const { job, attempt } = await jobWith([
      [write('a.txt', 'new\n'), write('made.txt', 'made\n')],
      [append('log.txt', 'second\n')],
      [append('log.txt', 'third\n')],
      [move('src/b.txt', 'c.txt'), remove('src')],
    ]);
    for (const { index } of job.tasks) {
      await submitter.deliver(job, index);
      expect(await filesIn(attempt())).toEqual(before);
    }
    await submitter.settle(job);
    expect(files()).toEqual({
      'a.txt': 'new\n',
      'made.txt': 'made\n',
      'log.txt': 'first\nsecond\nthird\n',
      'c.txt': 'b\n',
    });
    expect(await filesIn(attempt())).toEqual(before);
    expect(await attempt().lookUp(toViewPath(`${folder}/made.txt`))).toBeNull();
  });

  it('do not disturb a task that is in the middle of reading the file', async () => {
    const { job, attempt } = await jobWith([[write('a.txt', 'new\n')]]);
    const source = attempt();
    const path = toViewPath(`${folder}/a.txt`);
    const file = { path, version: (await source.lookUp(path))!.version };
    const head = await source.read(file, 0, 2, never);
    await submitter.deliver(job, 0);
    expect(Buffer.concat([head, await source.read(file, 2, 2, never)]).toString()).toBe('old\n');
    expect(await attempt().open(file, 'cat', never)).toBe('granted');
  });

  it('fail a task that needs an original whose copy is gone', async () => {
    const { job, log, attempt } = await jobWith([[write('a.txt', 'new\n')]]);
    await submitter.deliver(job, 0);
    await rm(log.copies.path, { recursive: true });
    await expect(failingInEnglish(filesIn(attempt()))).rejects.toThrow(/a\.txt has changed/);
  });

  it('do not include a change that was logged and then skipped', async () => {
    const { log, attempt } = await jobWith([[]]);
    const exists = async () => (await attempt().lookUp(toViewPath(`${folder}/a.txt`))) !== null;
    await log.add([{ kind: 'placed', task: 0, path: 'a.txt', before: null, after: { type: 'link', target: 'x' } }]);
    expect(await exists()).toBe(false);
    await log.add([{ kind: 'skipped', path: 'a.txt' }]);
    expect(await exists()).toBe(true);
  });
});
