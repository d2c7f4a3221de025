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

  it('lists the folders of its project and misses names in them while the submitter is off', async () => {
    const { sh, cwd } = await folder({ '.gitignore': 'data\n', 'data/n.txt': '1\n', 'lib/a.txt': 'a\n' });
    // Without a sandbox, an absolute path inside a program is the worker's.
    const script = `until [ -e ${cwd}-go ]; do sleep 0.05; done
      test ! -e lib/none && echo * lib/* $(cat lib/*) > out.txt && : > ${cwd}-go.passed`;
    await writeFile(join(cwd, 'job.sh'), script);
    const job = await sh('skein submit --on cy --project -- sh job.sh');
    await workerOf(job);
    expect(await sh('skein handover 2>&1')).toContain(`If a task of job ${job} needs a file`);
    await machine('ada').kill();
    await sh(`touch ${cwd}-go; eventually test -e ${cwd}-go.passed`);
    await machine('ada').start();
    expect(await sh(`skein wait ${job} > /dev/null; cat out.txt`)).toBe('data job.sh lib lib/a.txt a');
  });
});
