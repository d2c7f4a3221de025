import { join } from 'node:path';
import { expect, it } from 'vitest';
import { windowsPath } from '../wine.ts';
import { fileAppears, succeed, useMixedSwarm, writeFiles } from './mixed-swarm.ts';

const swarm = useMixedSwarm();
const limits = { timeout: 600_000 };

it('what a job on Windows does to its environment reaches no other job', limits, async () => {
  const job = (code: string) =>
    succeed(
      swarm.onWin(
        '--with',
        'zstd',
        '--',
        'node',
        '-p',
        `process.chdir(process.env.CONDA_PREFIX + '/Library/include'); ${code}`,
      ),
    );
  const state = `[fs.existsSync('added'), fs.readFileSync('zstd.h', 'utf8') === 'changed'].join()`;
  const add = `fs.writeFileSync('added', '', { mode: 0o444 })`;
  const change = `fs.writeFileSync('zstd.h', 'changed')`;
  const installation = `fs.statSync('zstd.h').ctimeMs`;
  const first = await job(`${add}; ${installation}`);
  expect(await job(`${state} + ' ' + ${installation}`)).toBe(`false,false ${first}`);
  await job(change);
  expect(await job(state)).toBe('false,false');

  const gate = (name: string) => JSON.stringify(windowsPath(join(swarm.root, name)));
  const wait = `while (!fs.existsSync(${gate('end')})) Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 100)`;
  const long = job(`${add}; fs.writeFileSync(${gate('began')}, ''); ${wait}; ${state}`);
  await fileAppears(join(swarm.root, 'began'));
  expect(await job(`${change}; ${state}`).finally(() => writeFiles(swarm.root, { end: '' }))).toBe('false,true');
  expect(await long).toBe('true,false');
});
