/** What a submission does where every machine fetches files on demand. */
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { findSystemTool } from '../../../scripts/tools/system-tools.ts';
import { hasFuse } from '../view/has-fuse.ts';
import { householdWithViews } from './household.ts';

describe.skipIf(!hasFuse() || findSystemTool('bwrap') === null)('a job for machines with views', () => {
  const { folder, machine, workerOf } = householdWithViews();

  it('needs no answer for a workflow whose later step runs a script', async () => {
    const { sh } = await folder({
      'n.txt': '1\n',
      'first.sh': 'cat n.txt > made.txt',
      'second.sh': 'cat made.txt n.txt > out.txt',
      'flow.yaml':
        'steps:\n  first:\n    command: sh first.sh\n    on: bob\n  second:\n    command: sh second.sh\n    on: cy\n    after: first\n',
    });
    expect(await sh('skein submit -f flow.yaml --wait > /dev/null; cat out.txt')).toBe('1\n1');
  });

  it('lists its project, or reads a typed folder and a typed file elsewhere, while the submitter is off', async () => {
    const project = await folder({ '.gitignore': 'data\n', 'data/n.txt': '1\n', 'lib/a.txt': 'a\n' });
    const typed = await folder({ 'tax/a.txt': 'a\n', 'tax/old/b.txt': 'b\n' });
    const { sh, cwd } = project;
    // Without a sandbox, an absolute path inside a program is the worker's.
    const whenOff = (name: string, command: string): string =>
      `until [ -e ${cwd}-go ]; do sleep 0.05; done; ${command} > out.txt && : > ${cwd}-${name}.passed`;
    await writeFile(join(cwd, 'job.sh'), whenOff('project', 'test ! -e lib/none && echo * lib/* $(cat lib/*)'));
    await writeFile(join(typed.cwd, 'job.sh'), whenOff('typed', 'cat "$2" $(find "$1" -type f | sort)'));
    await sh('mkdir -p ~/Films; echo film > ~/Films/alpha.mkv');
    const projectJob = await sh('skein submit --on cy --project -- sh job.sh');
    const typedJob = await typed.sh('skein submit --on cy -- sh job.sh tax ~/Films/alpha.mkv');
    for (const job of [projectJob, typedJob]) await workerOf(job);
    expect(await sh('skein handover 2>&1')).toMatch(
      /You can close this machine now.*If a task of job .* needs a file/s,
    );
    await machine('ada').kill();
    await sh(`touch ${cwd}-go; eventually test -e ${cwd}-project.passed -a -e ${cwd}-typed.passed`);
    await machine('ada').start();
    expect(await sh(`skein wait ${projectJob} > /dev/null; cat out.txt`)).toBe('data job.sh lib lib/a.txt a');
    expect(await typed.sh(`skein wait ${typedJob} > /dev/null; cat out.txt`)).toBe('film\na\nb');
  });

  it('keeps its submitter on for a secret in a typed folder, and for the turns under a lock', async () => {
    const { sh } = await folder({ 'site/.env': 'TOKEN=1\n', 'job.sh': 'sleep 600' });
    const typed = await sh('skein submit --on cy -- sh job.sh site');
    const locked = await sh('skein submit --on cy --lock turns --array 1-2 -- sh job.sh');
    const said = await sh(`skein handover 2>&1 || echo $?; skein cancel ${typed}; skein cancel ${locked}`);
    expect(said).toMatch(/Keep this machine on: a task that reads \S+site\/\.env/);
    expect(said).toMatch(/Keep this machine on: .* the lock turns.*\n6$/s);
  });

  it('is replaced by one that sends its folder ahead, without repeating its finished tasks', async () => {
    const { sh, cwd } = await folder({ 'n.txt': 'n\n' });
    const script = `echo $1 >> ${cwd}-runs; until [ $1 = 1 -o -e ${cwd}-go ]; do sleep 0.05; done; cat n.txt > out-$1.txt`;
    await writeFile(join(cwd, 'job.sh'), script);
    const job = await sh('skein submit --on cy --array 1-2 -- sh job.sh {}; eventually test -e out-1.txt');
    expect(await sh('skein handover 2>&1')).toContain('skein handover --send-folders');
    expect(await sh('skein handover --send-folders 2>&1')).toContain(`takes over 1 task of job ${job}`);
    await sh(`touch ${cwd}-go; skein wait last`);
    expect(await sh(`cat out-1.txt out-2.txt; grep -c 1 ${cwd}-runs`)).toBe('n\nn\n1');
  });

  it('says that it waits for an answer, and does not count that against its time limit', async () => {
    const { sh } = await folder({ 'job.sh': 'cat ~/Letters/one.txt > out.txt' });
    await sh('mkdir -p ~/Letters; echo letter > ~/Letters/one.txt');
    const job = await sh('skein submit --on cy --timeout 2s -- sh job.sh');
    const explain = `SKEIN_HOME=${machine('bob').home} skein explain ${job}`;
    await sh(`eventually sh -c '${explain} | grep -q "on cy, waiting for an answer on ada"'`);
    expect(await sh(`skein show ${job}`)).toContain('Keep this machine on: a task waits for your answer');
    // This task has the same limit and starts later, so the first one's would have run out too.
    await sh('! skein run --on bob --timeout 2s -- sleep 60');
    expect(await sh(`skein answers --send ~/Letters >&2; skein wait ${job} >&2; cat out.txt`)).toBe('letter');
  });
});
