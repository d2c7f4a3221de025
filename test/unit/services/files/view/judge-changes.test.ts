import { describe, expect, it } from 'vitest';
import { contentHash } from '../../../../../shared/domain/ids.ts';
import { outsidePrefix, type ChangedOriginal } from '../../../../../src-main/formats/view-changes.ts';
import { ViewResults } from '../../../../../src-main/services/files/results/placing/accepted-changes.ts';
import { SubmissionRecords } from '../../../../../src-main/services/files/results/records/submission-records.ts';
import { judgeChanges } from '../../../../../src-main/services/files/view/judge-changes.ts';
import { never, privateKey, submitterDisk, type Tree } from './submitter-disk.ts';

type Original = Pick<ChangedOriginal, 'name' | 'to'> & Partial<ChangedOriginal>;

async function taskOver(tree: Tree) {
  const disk = await submitterDisk(tree);
  const { attempt, passTime } = await disk.submit();
  const source = attempt();
  const folder = disk.local('project');
  const options = { source, userFiles: disk.store.userFiles, folder, resultsFolder: folder, signal: never };
  const seen = async (original: Original): Promise<ChangedOriginal> => {
    const { type = 'file', version = null } = (await source.lookUp(disk.path(`project/${original.name}`))) ?? {};
    return { type, version, isSent: false, content: 'kept', ...original };
  };
  return {
    ...disk,
    passTime,
    seen,
    outside: (name: string) => outsidePrefix + disk.path(name),
    judge: async (originals: readonly Original[], created: readonly string[] = []) =>
      judgeChanges(
        {
          originals: await Promise.all(originals.map(seen)),
          created: created.map((name) => ({ name, isFolder: false })),
        },
        options,
      ),
  };
}

const refused = { failure: { code: 'not-authorised' } };

describe('the changes that a worker reports', () => {
  it('take the entries of a renamed folder along, and are on record after a restart', async () => {
    const task = await taskOver({ 'project/d/a': 'a', 'project/d/sub/b': 'b', 'project/d/gone': 'c' });
    const accepted = await task.judge([
      { name: 'd', to: 'e' },
      { name: 'd/gone', to: null },
    ]);
    expect(accepted.kept.map(({ path }) => path).sort()).toEqual(['e', 'e/a', 'e/sub', 'e/sub/b']);
    expect(accepted.vacated.toSorted()).toEqual(['d', 'd/a', 'd/gone', 'd/sub', 'd/sub/b']);

    const manifest = contentHash('a'.repeat(64));
    const records = new SubmissionRecords(task.root);
    await records.write(manifest, { folder: task.local('project'), perTask: false });
    await records.recordAccepted(manifest, '0#1', accepted);
    const restarted = new SubmissionRecords(task.root);
    expect([await restarted.acceptedOf(manifest, '0#1'), await restarted.acceptedOf(manifest, '0#2')]).toEqual([
      accepted,
      null,
    ]);
  });

  it('reach outside the folder only where the user has agreed', async () => {
    const task = await taskOver({ 'Exports/old': '' });
    const agreed = task.outside('Exports/new');
    const unreported = task.outside('Exports/old');
    await expect(task.judge([], [task.outside('Exports/declined')])).rejects.toMatchObject(refused);
    task.user.reply = () => 'file';
    const view = new ViewResults(await task.judge([], [agreed]), task.local('project'));
    const listed = [agreed, unreported].map((path) => ({ type: 'link' as const, path, target: 'x' }));
    expect(view.withDeletions(listed).map(({ path }) => path)).toEqual(['../Exports/new', unreported]);
  });

  it('stay on the worker in a repository, in dependencies and among the settings', async () => {
    const task = await taskOver({ 'project/.git/index': '', 'project/node_modules/.cache/a': '' });
    const setting = task.outside('.bashrc');
    const accepted = await task.judge([{ name: '.git/index', to: null }], ['node_modules/.cache/b', setting]);
    expect(accepted).toMatchObject({ given: [], vacated: [], outside: [] });
    expect(accepted.staying.map(({ name }) => name).sort()).toEqual(['.git', 'node_modules', setting]);
    await expect(task.judge([{ name: 'node_modules/.cache/a', to: 'a' }])).rejects.toMatchObject(refused);
  });

  it('may link to a file that the task may read, and get no right to change it', async () => {
    const task = await taskOver({ 'project/.git/objects/a': 'a', 'project/.env': 'b' });
    const linked = (name: string) => task.judge([{ name, to: name, links: ['copy'] }]);
    expect(await linked('.git/objects/a')).toMatchObject({ given: [], kept: [{ path: 'copy' }], staying: [] });
    await expect(linked('.env')).rejects.toMatchObject(refused);
    expect(task.questions()).toEqual(['open secret project/.env']);
  });

  it('cannot move a key, or give it a name under which it would be sent', async () => {
    const task = await taskOver({ 'project/d/id_rsa': privateKey, 'project/deploy': privateKey });
    for (const original of [
      { name: 'd', to: 'e' },
      { name: 'deploy', to: 'notes.txt' },
      { name: 'deploy', to: 'deploy', links: ['notes.txt'] },
    ])
      await expect(task.judge([original]), original.to).rejects.toMatchObject(refused);
  });

  it('conflict with what the user has saved since', async () => {
    const task = await taskOver({ 'project/a': 'old' });
    const edit = await task.seen({ name: 'a', to: 'a', content: 'written' });
    const [before] = (await task.judge([edit])).given;
    await task.passTime();
    await task.save({ 'project/a': 'new' });
    const hashes = [before, ...(await task.judge([edit])).given].map((entry) => entry?.type === 'file' && entry.hash);
    const [current] = await task.store.userFiles.hash([{ path: task.local('project/a'), bytes: 3 }]);
    expect(new Set([...hashes, current]).size).toBe(3);
    await expect(task.judge([{ ...edit, to: 'b', content: 'kept' }])).rejects.toMatchObject({
      failure: { code: 'precondition-failed' },
    });
  });
});
