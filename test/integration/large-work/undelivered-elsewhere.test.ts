import { expect, it } from 'vitest';
import { household } from './household.ts';

const { machine, folder } = household(['desk', 'nas']);

it('another member knows which tasks are undelivered, also after a restart while the submitter is away', async () => {
  const { sh, cwd } = await folder({ a: '', b: '', 'a.go': '' });
  const script = `until [ -e /.${cwd}/{file}.go ]; do sleep 0.1; done; echo > {file}.txt`;
  const { job } = await machine().api.tasks.submit({
    argv: ['sh', '-c', script],
    cwd,
    onlyNamed: true,
    on: 'desk',
    outputs: ['*.txt'],
    outputFolder: 'out',
    each: { type: 'files', globs: ['a', 'b'] },
  });
  const kinds = async () => {
    const { view } = await machine('nas').api.tasks.show({ selector: String(job) });
    return [view.job, ...view.tasks].map(({ status }) => status?.kind).join(' ');
  };
  const sees = (text: string) => expect.poll(kinds, { timeout: 40_000 }).toBe(text);
  await sees('running succeeded running');
  await expect.poll(() => sh('find out -name a.txt'), { timeout: 20_000 }).not.toBe('');
  await sh('mv out aside; touch out b.go');
  await sees('undelivered succeeded undelivered');
  await machine().stop();
  await machine('nas').stop();
  await machine('nas').start();
  await sees('undelivered succeeded undelivered');
  await sh('rm out; mv aside out');
  await machine().start();
  await sees('succeeded succeeded succeeded');
}, 120_000);
