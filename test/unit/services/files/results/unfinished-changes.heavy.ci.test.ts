import { describe, expect, it } from 'vitest';
import { remove } from '../../../../folder-model/generated-jobs.ts';
import type { SubmittedJob } from '../../../../folder-model/submitter.ts';
import {
  append,
  change,
  files,
  finish,
  restart,
  run,
  save,
  submit,
  submitter,
  useFolder,
  write,
} from './folder-fixture.ts';

useFolder();

describe('a strict job', () => {
  const strict = { apply: true, isEarlier: false };
  const unsent = { ...strict, sharedInputs: [] };
  const outcomeOf = async (job: SubmittedJob) => {
    const { isSuccess, unfinished } = await submitter.summaryOf(job);
    return isSuccess ? 'success' : `${unfinished?.remedy} ${unfinished?.names.join()}`;
  };
  const force = async (job: SubmittedJob) => (await submitter.change(job, 'apply', false, true))?.left;

  it('replaces an earlier result that nobody has edited, and undo brings that back', async () => {
    await run([[write('out', 'first\n')]], unsent);
    const job = await run([[write('out', 'second\n')]], unsent);
    expect([await outcomeOf(job), files()]).toEqual(['success', { out: 'second\n' }]);
    expect([await change(job, 'undo'), files()]).toEqual([[], { out: 'first\n' }]);
  });

  it('fails rather than replace a result without a copy', async () => {
    await run([[write('out', 'first\n')]], unsent);
    submitter.roomBytes = 0;
    const job = await run([[write('out', 'second\n')]], unsent);
    expect([await outcomeOf(job), files()['out']]).toEqual(['apply out', 'first\n']);
    submitter.roomBytes = Infinity;
    expect([await change(job, 'apply'), files()]).toEqual([[], { out: 'second\n' }]);
  });

  it('fails for a file that it was not given, and only force replaces that and carries out the deletions', async () => {
    await save({ in: 'input\n', out: 'mine\n' });
    const job = await run([[write('out', 'new\n'), remove('in')]], { ...strict, sharedInputs: ['in'] });
    expect(await outcomeOf(job)).toBe('force in,out');
    expect(files()).toEqual({ in: 'input\n', out: 'mine\n', 'out (from job 1)': 'new\n' });
    expect([await force(job), files()]).toEqual([[], { out: 'new\n' }]);
    expect([await change(job, 'undo'), files()]).toEqual([[], { in: 'input\n', out: 'mine\n' }]);
  });

  it('succeeds only when apply has left nothing, and otherwise names the command that does the rest', async () => {
    await save({ out: 'mine\n' });
    const job = await run([[write('out', 'new\n')]], unsent);
    await save({ out: 'edited\n' });
    expect([await change(job, 'apply'), await outcomeOf(job)]).toEqual([['out changed'], 'force out']);
    expect([await force(job), await outcomeOf(job)]).toEqual([[], 'success']);
  });

  it('stays failed after apply if its tasks conflict', async () => {
    const job = await run([[write('out', 'one\n')], [write('out', 'two\n')]], unsent);
    await force(job);
    expect(await outcomeOf(job)).toBe('undo out');
  });

  it('does not fail for the files that --no-apply keeps', async () => {
    await save({ in: 'input\n', out: 'mine\n' });
    const job = await run([[write('out', 'new\n'), remove('in')]], { isEarlier: false, sharedInputs: ['in'] });
    expect([await outcomeOf(job), files()['out']]).toEqual(['success', 'mine\n']);
  });

  it('keeps the edits, renames and deletions in a project for apply, if it has --no-apply', async () => {
    const before = { edited: 'old\n', deleted: 'gone\n', renamed: 'moves\n' };
    await save(before);
    const changes = [write('edited', 'new\n'), remove('deleted'), remove('renamed'), write('target', 'moves\n')];
    const job = await run([changes], { isEarlier: false, form: 'project' });
    expect([await outcomeOf(job), files()]).toEqual(['success', expect.objectContaining(before)]);
    expect([await change(job, 'apply'), files()]).toEqual([[], { edited: 'new\n', target: 'moves\n' }]);
  });

  it.each([
    ['files', '101\n'],
    ['project', '101\n'],
    ['named', '101\n'],
    ['named', '102\n'],
  ] as const)('fails for an edit of a version that another job has changed: %s, %j', async (form, text) => {
    await run([[write('counter', '100\n')]], { ...strict, form });
    const first = await submit([[write('counter', '101\n')]], { ...strict, form });
    const second = await submit([[write('counter', text)]], { ...strict, form });
    expect(await outcomeOf(await finish(first))).toBe('success');
    expect(await outcomeOf(await finish(second))).toBe('force counter');
    expect([await change(second, 'apply'), files()['counter']]).toEqual([['counter changed'], '101\n']);
    expect([await force(second), await outcomeOf(second), files()]).toEqual([[], 'success', { counter: text }]);
  });

  it.each([
    ['added the same line', append('ledger', 'invoice 2\n'), 'ledger', 'invoice 1\ninvoice 2\n'],
    ['created the same file', write('counter', '1\n'), 'counter', '1\n'],
  ])('fails if it has missed the holder of its lock that has %s', async (_, operation, name, text) => {
    await save({ ledger: 'invoice 1\n' });
    const options = { ...strict, lock: 'invoices', appendsTo: ['ledger'] };
    const first = await submit([[operation]], options);
    const second = await submit([[operation]], options);
    expect(await outcomeOf(await finish(first))).toBe('success');
    expect([await outcomeOf(await finish(second)), files()[name]]).toEqual([`force ${name}`, text]);
    expect([await force(second), await outcomeOf(second), files()[name]]).toEqual([[], 'success', text]);
  });

  it('adds its lines after those of another job if it has no lock', async () => {
    await save({ log: 'old\n' });
    const first = await submit([[append('log', 'one\n')]], { ...strict, appendsTo: ['log'] });
    const second = await submit([[append('log', 'two\n')]], { ...strict, appendsTo: ['log'] });
    await finish(first);
    expect([await outcomeOf(await finish(second)), files()]).toEqual(['success', { log: 'old\none\ntwo\n' }]);
  });

  it('does not take its own edit for that of another job when it is delivered again', async () => {
    await save({ counter: '100\n' });
    const job = await submit([[write('counter', '101\n')]], strict);
    await submitter.deliver(job, 0);
    await restart();
    await submitter.deliver(job, 0, { isRepeated: true });
    expect([await outcomeOf(await finish(job)), files()]).toEqual(['success', { counter: '101\n' }]);
  });

  it('applies only one of two equal edits that --no-apply has kept', async () => {
    await save({ counter: '100\n' });
    const first = await run([[write('counter', '101\n')]], { isEarlier: false });
    const second = await run([[write('counter', '101\n')]], { isEarlier: false });
    expect([await change(first, 'apply'), await change(second, 'apply')]).toEqual([[], ['counter changed']]);
  });

  it('fails for lines that belong to a file that it was not given, and apply adds them once', async () => {
    await save({ log: 'old\n' });
    const job = await run([[append('log', 'new\n')]], { ...unsent, appendsTo: ['log'] });
    expect(await outcomeOf(job)).toBe('apply log');
    expect([await change(job, 'apply'), await change(job, 'apply'), files()]).toEqual([[], [], { log: 'old\nnew\n' }]);
  });

  it('replaces and deletes what the user has saved meanwhile only by force', async () => {
    await save({ text: 'old\n', 'scratch/a': 'a\n' });
    const job = await submit([[write('text', 'job\n'), remove('scratch')]], strict);
    await save({ text: 'user\n', 'scratch/sub/b': 'b\n' });
    expect(await outcomeOf(await finish(job))).toMatch(/^force .*text/);
    await change(job, 'apply');
    expect(files()).toMatchObject({ text: 'user\n', 'scratch/sub/b': 'b\n' });
    expect([await force(job), files()]).toEqual([[], { text: 'job\n' }]);
    await change(job, 'undo');
    expect(files()).toEqual({ text: 'user\n', 'scratch/a': 'a\n', 'scratch/sub/b': 'b\n' });
  });

  it('fails if its tasks change one file, or each begin a new table with its header', async () => {
    await save({ total: '0\n' });
    expect(await outcomeOf(await run([[write('total', '1\n')], [write('total', '2\n')]], strict))).toBe('undo total');
    const rows = [[append('table', 'seed\n1\n')], [append('table', 'seed\n2\n')]];
    expect(await outcomeOf(await run(rows, { ...unsent, appendsTo: ['table'] }))).toBe('undo table');
  });

  it('holds back new ignored results from another kind of machine until apply, and later ones no more', async () => {
    submitter.hasForeignWorkers = true;
    await save({ '.gitignore': '*.o\n' });
    const project = { ...strict, form: 'project' } as const;
    const job = await run([[write('a.o', 'a\n'), write('notes', 'n\n')]], project);
    expect([await outcomeOf(job), Object.keys(files())]).toEqual(['apply a.o', ['.gitignore', 'notes']]);
    await restart();
    expect([await change(job, 'apply'), files()['a.o']]).toEqual([[], 'a\n']);
    expect([await outcomeOf(await run([[write('b.o', 'b\n')]], project)), files()['b.o']]).toEqual(['success', 'b\n']);
  });
});
