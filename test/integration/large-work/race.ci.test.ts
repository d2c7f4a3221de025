import { beforeAll, describe, expect, it } from 'vitest';
import { household } from './household.ts';

const { folder, machine, tasksOf } = household(['ada', 'bob'], { slots: 1 });
let bob = '';
beforeAll(async () => {
  bob = (await machine('bob').api.swarm.overview()).view.self.id;
});
const onBob = (code: string) => `if [ $SKEIN_PEER = ${bob} ]; then ${code}; fi`;
const hangOnBob = () => onBob('echo wrong; sleep 600');
const inputs = { 'in/a': 'one\n', 'in/b': 'two\n' };
const each = `--only-named --each-file 'in/*' --prefer bob`;

describe('a job that races a hanging machine', { timeout: 90_000 }, () => {
  it('delivers only the results of the winner, and stops the loser', async () => {
    const { sh } = await folder(inputs);
    await sh(`skein submit --wait --race ${each} --into out --stdout '{name}' -- sh -c '${hangOnBob()}; cat {}'`);
    expect(await sh('ls out; cat out/*')).toBe('a\nb\none\ntwo');
    const attempts = (await tasksOf('last')).flatMap((task) => task.attempts);
    expect(attempts.filter(({ node }) => node.name === 'bob')).toMatchObject([{ state: 'cancelled' }]);
    expect(await sh('skein run --on bob -- echo free')).toBe('free');
  });

  it('prints the output of each task once and in order', async () => {
    const { sh } = await folder(inputs);
    expect(await sh(`skein submit --wait --keep-order --race ${each} -- sh -c '${hangOnBob()}; cat {}'`)).toBe(
      'one\ntwo',
    );
  });

  it('joins the pieces of a split file', async () => {
    const { sh } = await folder();
    await sh(
      `seq 50000 > in.txt; skein split in.txt --by 100K --to out.txt --race --prefer bob -- sh -c '${hangOnBob()}; cat'`,
    );
    expect(await sh('cksum < out.txt')).toBe(await sh('cksum < in.txt'));
  });
});

it.each(['--no-race', '--once', '--at-once 2'])(
  '%s turns off the races of a job file',
  { timeout: 90_000 },
  async (flag) => {
    const command = `sh -c '${onBob('sleep 3')}'`;
    const { sh } = await folder({ 'job.yaml': `command: ${command}\nrace: true\n` });
    await sh(`skein submit -f job.yaml --wait --prefer bob ${flag}`);
    expect(await tasksOf('last')).toMatchObject([{ attempts: [{ node: { name: 'bob' } }] }]);
  },
);
