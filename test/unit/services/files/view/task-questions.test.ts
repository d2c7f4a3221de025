import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { toFailure } from '../../../../../shared/domain/failure.ts';
import { jobId } from '../../../../../shared/domain/ids.ts';
import { english } from '../../../../../shared/language/message.ts';
import { systemClock } from '../../../../../src-main/adapters/system/system-clock.ts';
import { RememberedAnswers } from '../../../../../src-main/services/files/projects/remembered-answers.ts';
import { TaskQuestions } from '../../../../../src-main/services/files/view/task-questions.ts';
import { silentLogger } from '../../fakes.ts';
import { never, submitterDisk } from './submitter-disk.ts';

const job = jobId(7);

async function submitter() {
  const disk = await submitterDisk({
    'project/own.txt': 'own',
    "Anna's data/a.csv": 'a',
    "Anna's data/deep/b.csv": 'b',
    "Anna's data/.env": 'TOKEN=1',
    'Downloads/c.csv': 'c',
    'Downloads/d.csv': 'd',
    '.gitconfig': '[user]',
  });
  const root = disk.local('project');
  const answers = new RememberedAnswers(disk.root, silentLogger, systemClock);
  const questions = new TaskQuestions({ answers, nameOf: () => 'boris', changed: () => undefined });
  const run = async (cannotAsk = false) => {
    const scope = { folder: root, root, typed: [], exclude: { base: root, patterns: [] }, answers: [], cannotAsk };
    return disk.taskOn((await disk.submit({}, await questions.questionerFor(job, scope))).attempt());
  };
  const nextQuestion = async () => {
    await expect.poll(() => questions.open(), { interval: 1 }).toHaveLength(1);
    return questions.open()[0] ?? expect.unreachable();
  };
  const answer = (name: string, travels = true) => questions.answerPath(root, disk.local(name), travels);
  return { disk, root, answers, questions, run, nextQuestion, answer };
}

const hintOf = (work: Promise<unknown>) => work.catch((error: unknown) => english(toFailure(error).hint));

describe.skipIf(process.platform === 'win32')('a script', () => {
  it('is told to send the folder of a file only after the task itself has listed it', async () => {
    const { disk, root, answers, run } = await submitter();
    await answers.addPath(root, { type: 'path', path: disk.local("Anna's data"), travels: true });
    const ahead = await run(true);
    expect(await ahead.source.listAhead(disk.path("Anna's data"))).not.toBeNull();
    expect(await hintOf(ahead.cat("Anna's data/a.csv"))).toMatch(/data\/a\.csv'$/);
    const task = await run(true);
    await task.ls("Anna's data");
    expect(await hintOf(task.cat("Anna's data/a.csv"))).toMatch(/s data'$/);
  });

  it('is told to send only the file that it has asked for, and gets no secrets with a folder', async () => {
    const { disk, root, questions, run, answer } = await submitter();
    expect(await hintOf((await run(true)).cat("Anna's data/a.csv"))).toBe(
      `To allow it, run this in ${root}: skein answers --send '${disk.local('Anna')}'\\''s data/a.csv'`,
    );
    expect(english(questions.refusalOf(job)?.message)).toContain(`cat on boris wants to read ${disk.local('Anna')}`);
    await answer("Anna's data");
    expect(questions.refusalOf(job)).toBeUndefined();
    const task = await run(true);
    expect([await task.cat("Anna's data/a.csv"), await task.cat("Anna's data/deep/b.csv")]).toEqual(['a', 'b']);
    expect(await hintOf(task.cat("Anna's data/.env"))).toMatch(/data\/\.env'$/);
  });

  it('gets a file of a wide folder for good, and the whole folder for one job', async () => {
    const { disk, run, answer } = await submitter();
    expect(await hintOf((await run(true)).cat('Downloads/c.csv'))).toMatch(/--send \S+\/Downloads\/c.csv$/);
    await answer('Downloads/c.csv');
    expect(await hintOf((await run(true)).ls('Downloads'))).toMatch(/for one job.*--send \S+\/Downloads$/);
    await answer('Downloads');
    expect(await (await run(true)).cat('Downloads/c.csv')).toBe('c');
    const task = await run(true);
    expect([await task.ls('Downloads'), await task.cat('Downloads/d.csv')]).toEqual([['c.csv', 'd.csv'], 'd']);
    expect(await hintOf((await run(true)).cat('Downloads/d.csv'))).toContain(disk.local('Downloads/d.csv'));
  });

  it('fails a waiting task even beside an open window, but not while a terminal follows the job', async () => {
    const { questions, run, nextQuestion } = await submitter();
    const reading = hintOf((await run()).cat('Downloads/c.csv'));
    await nextQuestion();
    const terminal = new AbortController();
    questions.follow({ job: null, canAnswer: true }, never);
    questions.follow({ job, canAnswer: true }, terminal.signal);
    questions.follow({ job, canAnswer: false }, never);
    expect(questions.open()).toHaveLength(1);
    terminal.abort();
    expect(await reading).toContain('skein answers --send');
  });
});

describe.skipIf(process.platform === 'win32')('an open question', () => {
  it('is settled by an answer about a folder above its file, for the job’s folder only', async () => {
    const { disk, questions, run, nextQuestion, answer } = await submitter();
    const task = await run();
    const reading = task.cat("Anna's data/deep/b.csv");
    await nextQuestion();
    await questions.answerPath(disk.local('other'), disk.local("Anna's data"), true);
    expect(questions.open()).toHaveLength(1);
    await answer("Anna's data");
    expect([await reading, await task.cat("Anna's data/a.csv"), questions.open()]).toEqual(['b', 'a', []]);
  });

  it('about a settings file ends when the window closes, and fails nothing', async () => {
    const { questions, run, nextQuestion } = await submitter();
    const window = new AbortController();
    questions.follow({ job: null, canAnswer: true }, window.signal);
    const reading = (await run()).cat('.gitconfig');
    await nextQuestion();
    window.abort();
    expect([await reading, questions.refusalOf(job)]).toEqual([null, undefined]);
  });
});

describe.skipIf(process.platform === 'win32')('a remembered answer', () => {
  it('that keeps a folder withdraws those inside it, and leaves the job its own files', async () => {
    const { run, answer } = await submitter();
    await answer("Anna's data/a.csv");
    await answer('.', false);
    const task = await run(true);
    expect([await task.cat("Anna's data/a.csv"), await task.cat('project/own.txt')]).toEqual([null, 'own']);
  });

  it('joins those that release 0.9 has stored, and gives way to a later one about the same secret', async () => {
    const { disk, root, answers, answer } = await submitter();
    const old = { subject: { type: 'git' }, travels: true };
    await writeFile(join(disk.root, '.skein-answers.json'), JSON.stringify([{ folder: root, answers: [old] }]));
    await answer('project/.env');
    expect(await answers.all()).toMatchObject([{ answers: [old], paths: [{ path: join(root, '.env') }] }]);
    await answers.add(root, [{ subject: { type: 'secret', path: '.env' }, travels: false }]);
    expect(await answers.pathsOf(root)).toEqual([]);
  });
});
