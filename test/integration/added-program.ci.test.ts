/** The example of CONTRIBUTING.md: a program that the engine gets to know through the registry alone. */
import { mkdir, mkdtemp, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { delimiter, join } from 'node:path';
import { expect, it, onTestFinished, vi } from 'vitest';
import { submissionSchema } from '../../shared/contract/submission.ts';
import { english } from '../../shared/language/message.ts';
import { createSkein } from '../../src-main/compose/compose.ts';
import { checkLog } from '../../src-main/services/programs/checks/common-checks.ts';
import { reject } from '../../src-main/services/programs/conversion.ts';
import type { Program } from '../../src-main/services/programs/program.ts';

/** `chapters FILE` counts the lines of a book, and `chapters FILE N RESULT` writes one of them. */
const executable = `#!/bin/sh
[ $# = 1 ] && exec wc -l < "$1"
echo 'step 1 of 4'; until [ -e "$GO" ]; do sleep 0.1; done
sed -n "$2p" "$1" > "$3"
grep torn "$3" >&2 || true`;

const chapters: Program = {
  name: 'chapters',
  installation: { title: 'Chapters' },
  planner: {
    async plan(plan, { submitting }) {
      const [book] = plan.items;
      const helper = { name: 'Counting', argv: ['chapters', book!.file!.path], uses: ['chapters'], needs: '' };
      const length = Number((await submitting?.runHelperJob({ ...helper, shared: [], items: plan.items })) ?? 1);
      const items = Array.from({ length }, (_, index) => ({ ...book!, index, named: { chapter: String(index + 1) } }));
      return { ...plan, items };
    },
  },
  progress({ end }) {
    const [, step, steps] = /step (\d+) of (\d+)/.exec(end) ?? [];
    return step === undefined ? null : (100 * Number(step)) / Number(steps);
  },
  async verify(conversion) {
    const { run, locate, result } = conversion;
    checkLog(conversion, await run(), /^torn: .*/m);
    if ((await readFile(await locate(result), 'utf8')).trim() === '') reject('the chapter is empty');
  },
};

it('an added program plans its tasks with a helper job, shows their progress and verifies their results', async () => {
  const root = await mkdtemp(join(tmpdir(), 'skein-program-'));
  const cwd = join(root, 'work');
  const go = join(root, 'go');
  const bin = join(root, 'bin');
  vi.stubEnv('PATH', `${bin}${delimiter}${process.env['PATH']}`);
  await Promise.all([mkdir(cwd), mkdir(bin)]);
  await writeFile(join(bin, 'chapters'), executable, { mode: 0o755 });
  await writeFile(join(cwd, 'book.txt'), 'one\ntwo\n\ntorn: dear diary\n');
  const node = await createSkein({
    home: join(root, 'home'),
    listenHost: '127.0.0.1',
    mdns: false,
    programs: [chapters],
  });
  onTestFinished(async () => {
    await node.stop();
    vi.unstubAllEnvs();
    await rm(root, { recursive: true, force: true });
  });
  const call = { signal: new AbortController().signal };
  const { swarm, tasks } = node.services;
  await node.start();
  await swarm.create({ name: 'library' }, call);
  const submission = submissionSchema.parse({
    argv: ['chapters', '{file}', '{chapter}', '{chapter}.out'],
    each: { type: 'files', globs: ['book.txt'] },
    cwd,
    env: { GO: go },
    outputs: ['{chapter}.out'],
    uses: ['chapters[project]'],
    verify: true,
  });
  const { job, taskCount } = await tasks.submit(submission, call);
  expect(taskCount).toBe(4);

  const shown = async () =>
    english((await tasks.show({ selector: String(job), offset: 0, limit: 4 }, call)).view.tasks);
  const soon = { timeout: 60_000 };
  await expect.poll(async () => (await shown()).map(({ progress }) => progress?.percent), soon).toContain(25);
  await writeFile(go, '');
  await expect
    .poll(shown, soon)
    .toMatchObject([
      { state: 'succeeded' },
      { state: 'succeeded' },
      { state: 'failed', reason: expect.stringContaining('is empty') },
      { state: 'failed', reason: expect.stringContaining('is damaged') },
    ]);
  // Every member reads the reason, so the line that shows the damage is only beside the task's output.
  expect(JSON.stringify(await shown())).not.toContain('dear diary');
  const { errors } = await tasks.lastErrors({ selector: String(job), tasks: [3] }, call);
  expect(errors[0]?.text).toContain('is damaged or cut off (torn: dear diary)');
  const request = { stream: 'stderr', offset: 0, bytesMax: 1_000, waitMs: 0, hold: false, encoding: 'text' } as const;
  expect(await tasks.readLog({ selector: `${job}.3`, ...request }, call)).toMatchObject({
    text: 'torn: dear diary\n',
    remarks: [expect.stringContaining('is damaged or cut off')],
  });
  await expect.poll(() => readdir(cwd), soon).toEqual(['1.out', '2.out', 'book.txt']);
  expect(await readFile(join(cwd, '2.out'), 'utf8')).toBe('two\n');
});
