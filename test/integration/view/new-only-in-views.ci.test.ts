import { existsSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { householdWithViews } from '../large-work/household.ts';
import { hasFuse } from './has-fuse.ts';

describe.skipIf(!hasFuse())('--new-only in a view', () => {
  const { folder, machine, tasksOf, workerOf } = householdWithViews();

  /** Returns a function that runs the job, and gives the files for which it had to. */
  const jobIn = (sh: (script: string) => Promise<string>, command: string) => async () => {
    const newest = async () => Math.max(0, ...(await machine().api.tasks.list()).view.jobs.map(({ id }) => id));
    const before = await newest();
    await sh(`skein submit --wait --new-only ${command}`);
    const job = await newest();
    return job === before ? [] : (await tasksOf(String(job))).map(({ label }) => label);
  };

  it('repeats a task for a file that it read or a folder that it listed, but not for a new item', async () => {
    const { sh } = await folder({ 'a.mkv': 'a\n', 'b.mkv': 'b\n', 'style.txt': 'plain\n' });
    const script = 'ls > /dev/null; cat "$0" $(echo style).txt > "${0%.*}.out"';
    const run = jobIn(sh, `--on bob --each-file '*.mkv' -- sh -c '${script}' {file}`);
    expect(await run()).toEqual(['a.mkv', 'b.mkv']);
    expect(await sh('skein show last')).toMatch(/fetched +1 further file, 6 B\n +style.txt\n/);
    await sh('echo c > c.mkv');
    expect(await run()).toEqual(['c.mkv']);
    await sh('echo bold > style.txt');
    expect(await run()).toEqual(['a.mkv', 'b.mkv', 'c.mkv']);
    expect(await run()).toEqual([]);
    await sh('touch notes.txt');
    expect(await run()).toEqual(['a.mkv', 'b.mkv', 'c.mkv']);
  });

  it('replaces the row that a script has appended, also if only one task runs again', async () => {
    const task = 'table=$(echo all).csv; echo $1 $(cat $1.txt) >> $table';
    const { sh } = await folder({ 'task.sh': task, 'all.csv': 'head\n', '1.txt': 'a', '2.txt': 'b' });
    const run = jobIn(sh, '--on bob --each n=1-2 -- sh task.sh {n}');
    await run();
    await sh('echo c > 2.txt');
    expect(await run()).toHaveLength(1);
    expect(await sh('sort all.csv')).toBe('1 a\n2 c\nhead');
  });

  it('knows which names a task missed while its submitter was off', async () => {
    const { sh, cwd } = await folder({ 'a.mkv': 'a\n', 'b.mkv': 'b\n' });
    // Encoded, so that the path is the worker's own.
    const gate = join(machine('cy').home, `gate-${Date.now()}`);
    const wait = `until [ -e "$(echo ${btoa(gate)} | base64 -d)" ]; do sleep 0.1; done`;
    const script = `${wait}; [ -e "\${0%.*}.srt" ]; echo $? > "\${0%.*}.out"`;
    const command = `--on cy --each-file '*.mkv' -- sh -c '${script}' {file}`;
    const job = await sh(`skein submit --new-only ${command}`);
    await workerOf(job);
    await sh('skein handover');
    await machine().stop();
    writeFileSync(gate, '');
    const succeeded = async () => (await machine('cy').api.tasks.show({ selector: job })).view.job.counts.succeeded;
    await expect.poll(succeeded, { timeout: 60_000 }).toBe(2);
    await machine().start();
    await sh(`skein wait ${job}`);
    await expect.poll(() => existsSync(join(machine('cy').home, '.skein-reads')), { timeout: 60_000 }).toBe(false);

    writeFileSync(join(cwd, 'b.srt'), '');
    expect(await jobIn(sh, command)()).toEqual(['b.mkv']);
    expect(await sh('cat a.out b.out')).toBe('1\n0');
  });

  it('repeats a task whose result is gone from another folder that it listed', async () => {
    const { sh } = await folder({ 'a.mkv': 'a\n', 'b.mkv': 'b\n' });
    const exports = await sh('mktemp -d ~/Exports-XXXX');
    const run = jobIn(sh, `--on bob --each-file '*.mkv' -- sh -c 'ls $1; cp $0 $1' {file} ${exports}`);
    expect(await run()).toEqual(['a.mkv', 'b.mkv']);
    await sh(`rm ${exports}/b.mkv`);
    expect(await run()).toEqual(['b.mkv']);
  });

  it('is not upset by a file that was kept from the task, which show names', async () => {
    const { sh } = await folder({ 'a.mkv': 'a\n', id_rsa: 'key\n' });
    const run = jobIn(sh, `--on bob --each-file '*.mkv' -- sh -c 'cat id_$(echo rsa) > "$0.out" || true' {file}`);
    expect(await run()).toEqual(['a.mkv']);
    expect(await sh('skein show last')).toMatch(/not sent +id_rsa: a private key/);
    expect(await run()).toEqual([]);
  });
});
