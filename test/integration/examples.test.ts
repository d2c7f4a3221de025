import { execFile, spawn } from 'node:child_process';
import { createHash } from 'node:crypto';
import { once } from 'node:events';
import { cp, mkdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { expect, it } from 'vitest';
import { buildClient } from '../../scripts/build/build-desktop.ts';
import { findSystemTool } from '../../scripts/tools/system-tools.ts';
import { LocalSwarm } from '../../scripts/swarm/local-swarm.ts';
import { until } from '../../scripts/swarm/node-process.ts';
import { connect } from '../../src-main/hosts/client/main.ts';

const root = fileURLToPath(new URL('../..', import.meta.url));
const run = promisify(execFile);

it.skipIf(findSystemTool('python3') === null)(
  'the Python examples work together on two machines',
  async () => {
    const swarm = await LocalSwarm.found({ name: 'workshop', machines: ['ada', 'ben'] });
    const [ada, ben] = swarm.nodes;
    if (ada === undefined || ben === undefined) throw new Error('two machines were asked for');
    const options = (home: string) => ({
      cwd: join(root, 'examples', 'python'),
      env: { ...process.env, SKEIN_HOME: home, PYTHONDONTWRITEBYTECODE: '1' },
    });
    const service = spawn('python3', ['words_service.py'], options(ben.home));
    try {
      await once(service.stdout, 'data');
      await until('ada to know of the service', 10_000, async () =>
        (await ada.api.services.list()).view.services.length === 1 ? true : null,
      );
      const one = join(swarm.folder, 'one.txt');
      const two = join(swarm.folder, 'two.txt');
      await writeFile(one, 'a straße of words\n');
      await writeFile(two, 'three more words\n');
      expect((await run('python3', ['count_notes.py', one, two], options(ada.home))).stdout).toBe('7\n');
      expect((await ben.api.kv.get({ key: 'notes/words' })).entry?.value).toBe('7');
      const table = join(swarm.folder, 'disks.csv');
      expect((await run('python3', ['disk_reports.py', 'send', 'ben'], options(ada.home))).stdout).toBe(
        'It is there.\n',
      );
      for (const _again of [1, 2]) await run('python3', ['disk_reports.py', 'collect', table], options(ben.home));
      expect(await readFile(table, 'utf8')).toMatch(/^ada,\d+,\d+\r\n$/);
      const primes = await run('python3', ['count_primes.py'], options(ada.home));
      expect(primes.stdout).toMatch(/^5133 primes below 50000\n(.+\n){18}78498 primes below 1000000\n$/);
      service.kill();
      await once(service, 'exit');
      const failed = await run('python3', ['count_notes.py', one], options(ada.home)).then(
        () => '',
        (error: { stderr: string }) => error.stderr,
      );
      expect(failed).toMatch(/SkeinError: .+/);
      expect((await ada.api.locks.list()).view.locks.filter(({ holder }) => holder !== null)).toEqual([]);
    } finally {
      service.kill();
      await swarm.dispose();
    }
  },
  180_000,
);

it('the TypeScript examples work together on two machines', async () => {
  const swarm = await LocalSwarm.found({ name: 'workshop', machines: ['ada', 'ben'] });
  const [ada, ben] = swarm.nodes;
  if (ada === undefined || ben === undefined) throw new Error('two machines were asked for');
  const programs = join(swarm.folder, 'programs');
  const installed = join(programs, 'node_modules', 'skein');
  await cp(join(root, 'examples', 'typescript'), programs, { recursive: true });
  await mkdir(installed, { recursive: true });
  await cp(join(root, 'package.json'), join(installed, 'package.json'));
  await buildClient(join(installed, 'out'));
  await writeFile(join(programs, 'package.json'), '{ "type": "module" }');
  const options = (home: string) => ({ cwd: programs, env: { ...process.env, SKEIN_HOME: home } });
  const start = (home: string, ...args: string[]) => run(process.execPath, args, options(home));
  const service = spawn(process.execPath, ['digest-service.ts'], options(ben.home));
  try {
    await once(service.stdout, 'data');

    const numbers = await Promise.all(
      [ada, ben, ada, ben].map(({ home }) => start(home, 'next-number.ts', 'invoices')),
    );
    expect(numbers.map(({ stdout }) => stdout).sort()).toEqual(['1\n', '2\n', '3\n', '4\n']);

    const texts = join(swarm.folder, 'texts');
    await mkdir(texts);
    await writeFile(join(texts, 'one.txt'), 'a few words\n');
    await writeFile(join(texts, 'two.txt'), 'and two more of them\n');
    const counted = await start(ada.home, 'count-words.ts', texts);
    expect(counted.stdout).toMatch(/^3\tone\.txt\t(ada|ben)\n5\ttwo\.txt\t(ada|ben)\n8\tin all\n$/);

    const skein = await connect({ home: ada.home });
    await until('ada to know of the service', 10_000, async () =>
      (await skein.api.services.list()).view.services.length === 1 ? true : null,
    );
    const text = 'x'.repeat(3_000_000);
    const answer = await skein.call('digest', { body: text });
    expect(await answer.text()).toBe(`${createHash('sha256').update(text).digest('hex')}\n`);
    await skein.close();
  } finally {
    service.kill();
    await swarm.dispose();
  }
}, 90_000);
