import { homedir, tmpdir } from 'node:os';
import { expect, it } from 'vitest';
import type { JobSpec } from '../../../../../../shared/domain/task.ts';
import type { ProcessRequest } from '../../../../../../src-main/ports/process-runner.ts';
import { withLocalBehaviour } from '../../../../../../src-main/services/jobs/run/execute/local-behaviour.ts';
import type { PreparedTask } from '../../../../../../src-main/services/jobs/run/prepare/prepare-task.ts';

async function argumentsOnEachMachine(submitterHome: string, rights = {}): Promise<readonly string[]> {
  const argv = ['cat', `${submitterHome}/backup.log`, `${submitterHome}2/other`];
  const folder = { path: tmpdir(), submitterPaths: [] };
  const task = { manifest: { roots: [], submitterHome }, item: { index: 0 }, jobEnv: {}, folder, view: null };
  const request = await withLocalBehaviour(
    { argv, eachMachine: true } as unknown as JobSpec,
    task as unknown as PreparedTask,
    { argv, env: {} } as unknown as ProcessRequest,
    { mapsRoots: true, isConfined: false, ...rights },
  );
  return request.argv.slice(1);
}

const away = '/no-such-homes/anna';

it('in a job on every machine, the submitter’s home stands for the machine’s own', async () => {
  expect(await argumentsOnEachMachine(away)).toEqual([`${homedir()}/backup.log`, `${away}2/other`]);
});

it.each<[string, object]>([
  [tmpdir(), {}],
  [away, { isConfined: true }],
  [away, { mapsRoots: false }],
])('but not if that path exists, or the task lacks full rights: %s %j', async (home, rights) => {
  expect((await argumentsOnEachMachine(home, rights))[0]).toBe(`${home}/backup.log`);
});
