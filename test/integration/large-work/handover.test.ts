import { describe, expect, it } from 'vitest';
import { createdFilesLimits } from '../../../shared/domain/created-files.ts';
import { household } from './household.ts';

const { folder, machine, tasksOf } = household(['ada', 'bob', 'cy']);
const untilGo = 'until test -e /.$PWD/go; do sleep 0.1; done';

describe('a machine that goes', { timeout: 120_000 }, () => {
  it('is drained, and a private job continues from its checkpoint', async () => {
    const { sh } = await folder({
      'train.sh': `cat st/n > found && exit; trap 'echo 7 > st/n; exit 0' TERM; touch "$1/began"; sleep 100 & wait`,
    });
    const job = await sh(`on cy skein pause >&2
      skein submit --private --not-on ada --state st --output found -- sh train.sh /.$PWD
      eventually test -e began; on bob skein peer drain`);
    await machine('bob').kill();
    expect(await sh(`on cy skein resume >&2; skein wait ${job}; cat found`)).toBe('7');
    await machine('bob').start();
    await sh('on bob skein resume');
  });

  it('is not needed to pass on the intermediate results of a private workflow', async () => {
    const { sh } = await folder({
      'flow.yaml': `steps:
  make: { command: touch a.txt, output: a.txt, on: bob, private: true }
  use: { command: 'cp {file} b.out', each-result: make, output: b.out, on: cy, private: true }`,
    });
    expect(await sh('skein submit -f flow.yaml --yes --wait >&2; find . -name b.out')).toContain('b.out');
  });

  it('is told by skein handover whether the inputs fit elsewhere, and its job then finishes without it', async () => {
    const { sh } = await folder();
    const job = await sh(`for n in 1 2 3 4; do head -c 9M /dev/urandom > $n.bin; done; on bob skein keep 20M >&2
      skein submit --only-named --on bob --slots ${(await machine('bob').api.policy.get()).slots} --each-file '*.bin' -- sh -c "${untilGo}; cksum {file} > {stem}.sum"`);
    expect(await sh('skein handover 2>&1 || echo $?')).toMatch(/to bob\. They are too large.*\n6$/);
    expect(await sh('on bob skein keep 1G >&2; eventually skein handover 2>&1')).toMatch(/close this machine now\.$/);
    await machine().kill();
    await sh(`touch go; on bob skein wait ${job}`);
    await machine().start();
    expect(await sh(`eventually skein wait ${job}; cat *.sum`)).toBe(await sh('cksum *.bin'));
  });

  it('is told to stay on while it waits for a job, whose inputs are copied for a handover or when it stops waiting', async () => {
    const { sh } = await folder();
    const slots = (await machine('bob').api.policy.get()).slots;
    const wait = (name: string) => `for n in 1 2 3 4; do head -c 1M /dev/urandom > $n.${name}; done
      skein submit --only-named --wait --on bob --slots ${slots} --each-file '*.${name}' -- sh -c "${untilGo}" {} > /dev/null 2> ${name}.err &
      eventually grep -q 'Keep this machine on: while you wait.*skein handover' ${name}.err`;
    const mayClose = async () => (await machine().api.tasks.show({ selector: 'last' })).view.job.handover?.state;
    await sh(`${wait('a')}; kill -9 $!`);
    await expect.poll(mayClose, { timeout: 30_000 }).toBe('done');
    const told = await sh(`${wait('b')}; skein handover 2>&1; touch go; wait $!`);
    expect(told).toMatch(/close this machine now\.$/);
  });

  it('cannot leave with the only copy of results, and passes on even deferred ones when it can', async () => {
    const { sh, cwd } = await folder();
    const count = createdFilesLimits.fileCount + 1;
    // Only the results of a job from before 0.9 are deferred.
    const old = {
      cwd,
      on: 'bob',
      outputFolder: `${cwd}/many`,
      onlyNamed: true,
      fixedInputs: true,
      delivery: { defersLargeResults: true },
      apply: false,
    };
    const { job: deferred } = await machine().api.tasks.submit({
      ...old,
      argv: ['sh', '-c', `seq ${count} | xargs touch`],
    });
    await sh(`skein wait ${deferred}`);
    const job = await sh(`skein submit --on bob -- sh -c "touch /.$PWD/began; ${untilGo}; echo done > film"
      eventually test -e began`);
    await Promise.all([machine('ada').kill(), machine('cy').kill()]);
    const refusal = await sh(`touch go; on bob skein wait ${job}; on bob skein leave --yes 2>&1 || echo $?`);
    expect(refusal).toMatch(new RegExp(`job ${deferred},.*job ${job}, which ada.*--force.*6$`, 's'));
    await expect(machine('bob').api.swarm.startOver({ name: 'other' })).rejects.toThrow(`job ${job}, which ada`);
    await machine('cy').start();
    await sh('eventually on bob skein leave --yes');
    await machine().start();
    await expect.poll(() => sh('cat film; ls many | wc -l'), { timeout: 60_000 }).toBe(`done\n${count}`);
    expect((await tasksOf(job))[0]?.attempts).toHaveLength(1);
  });
});
