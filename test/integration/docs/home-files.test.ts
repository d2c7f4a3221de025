import { mkdir, readdir } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { documentedFiles } from '../../../scripts/reference/files.ts';
import { LocalSwarm } from '../../../scripts/swarm/local-swarm.ts';
import { NodeProcess } from '../../../scripts/swarm/node-process.ts';
import { temporaryFileSuffix } from '../../../src-main/store/atomic-file.ts';

it('the reference lists every file in the home of a running node', async () => {
  const build = (name: string, home: string) => new NodeProcess({ name, home, log: `${home}.log` });
  const swarm = await LocalSwarm.found({ name: 'home', machines: ['desk', 'laptop'], build });
  onTestFinished(() => swarm.dispose());
  const [desk, laptop] = swarm.nodes as [NodeProcess, NodeProcess];
  const cwd = join(swarm.folder, 'work');
  await mkdir(cwd);
  await laptop.api.policy.set({ accepts: { from: 'everyone' } });
  await desk.api.tasks.submit({ argv: [process.execPath, '-e', 'console.log(1)'], cwd, onlyNamed: true });
  await expect
    .poll(async () => (await desk.api.tasks.list()).view.jobs[0]?.state, { timeout: 30_000 })
    .toBe('succeeded');

  const found = [...(await readdir(desk.home)), ...(await readdir(laptop.home))];
  expect(found).toEqual(expect.arrayContaining(['journal', 'attempts', 'policy.json']));
  const undocumented = found.filter((name) => !documentedFiles.includes(name) && !name.endsWith(temporaryFileSuffix));
  expect(undocumented, 'update src-main/formats/records.ts').toEqual([]);
});
