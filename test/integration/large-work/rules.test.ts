/** Every restriction of an owner, and the promise of `--private`, against every kind of job. */
import { afterEach, describe, expect, it } from 'vitest';
import { freePorts } from '../../../scripts/bench/rivals/server-process.ts';
import { findSystemTool } from '../../../scripts/tools/system-tools.ts';
import { household } from './household.ts';

const { folder, machine } = household(['ada', 'bob', 'cy'], { slots: 16 });
const [port] = await freePorts(1);
const patience = { timeout: 60_000, interval: 500 };

const openEnded = {
  server: 'submit --keep-running',
  checkpoints: 'submit --state saved',
  port: `submit --port ${port}`,
  terminal: 'run -t',
};
const kinds = {
  ...openEnded,
  plain: 'submit',
  balanced: 'submit --assign balanced',
  decentralized: 'submit --assign decentralized',
  locked: 'submit --lock one',
  setup: 'submit --setup "touch $OUT/setup || true"',
  project: 'here',
  shards: 'here --shards 1',
  pieces: 'split input --by 1lines --to joined',
};
const restrictions = [
  'accept nothing',
  'accept commands --from cy',
  'accept commands --only true',
  'accept commands --ask',
  ...(findSystemTool('bwrap') === null ? [] : ['sandbox on']),
];

const unfinished = async () => (await machine().api.tasks.list()).view.jobs.filter(({ endedAt }) => endedAt === null);

/** Starts jobs on Bob whose commands keep touching a file that the sandbox hides. */
async function start(some: Record<string, string>, flags = '') {
  const { sh } = await folder({ input: 'a\nb\n' });
  const out = await folder();
  const known = (await machine().api.tasks.list()).view.jobs.length;
  const beat = 'echo sec""ret >&2; while sleep 0.2; do touch $0 2> /dev/null; done';
  const files = (kind: string) => (/^(here|split)/.test(kind) ? '' : '--only-named');
  const lines = Object.entries(some).map(
    ([name, kind]) => `skein ${kind} ${flags} ${files(kind)} --name ${name} --on bob -- sh -c '${beat}' $OUT/${name} &`,
  );
  await sh(`OUT=${out.cwd}\n${lines.join('\n')}`);
  await expect
    .poll(async () => (await machine().api.tasks.list()).view.jobs.length - known, patience)
    .toBe(lines.length);
  return {
    sh,
    touched: () => out.sh('ls | xargs'),
    beating: () => out.sh('rm -f *; sleep 1; ls | xargs'),
    all: Object.keys(some).sort().join(' '),
  };
}

afterEach(async () => {
  for (const { id } of await unfinished()) await machine().api.tasks.cancel({ selector: String(id), reason: '' });
  await (
    await folder()
  ).sh('on bob skein accept commands --from everyone --only any --no-ask; on bob skein sandbox off');
});

describe.each(restrictions)('skein %s', { timeout: 120_000 }, (restriction) => {
  it('holds for every kind of new job', async () => {
    await (await folder()).sh(`on bob skein ${restriction}`);
    const { sh, touched } = await start(kinds);
    // Bob's own job comes after all of them.
    await sh('on bob skein run --on bob -- sleep 2');
    expect(await touched()).toBe('');
  });

  it('stops what would never end by itself, and names what goes on', async () => {
    const { sh, touched, beating, all } = await start({ ...openEnded, plain: kinds.plain });
    await expect.poll(touched, patience).toBe(all);
    expect(await sh(`on bob skein ${restriction} 2>&1`)).toContain('still runs here: plain');
    await expect.poll(beating, patience).toBe('plain');
  });
});

describe('--private', { timeout: 120_000 }, () => {
  it('hides the output of every kind of job from other members', async () => {
    const { touched, all } = await start(kinds, '--private');
    await expect.poll(touched, patience).toBe(all);
    for (const { id, name } of await unfinished()) {
      const read = (from: string) =>
        machine(from)
          .api.tasks.readLog({ selector: `${id}.0`, stream: 'stderr' })
          .then(({ text }) => text, String);
      if (name !== 'terminal') await expect.poll(() => read('ada'), patience).toContain('secret');
      expect(await read('cy'), name).not.toContain('secret');
    }
  });

  it('opens a port only to the submitter', async () => {
    const { sh } = await folder({
      'web.cjs': "require('http').createServer((_, out) => out.end('secret')).listen(process.env.PORT, '127.0.0.1')",
    });
    const [other] = await freePorts(1);
    expect(
      await sh(
        `skein submit --only-named --private --on bob --name books --port ${other} -- node web.cjs >&2; eventually skein call books /`,
      ),
    ).toBe('secret');
    await expect.poll(() => sh('on cy skein call books / 2> /dev/null || echo $?'), patience).toBe('7');
  });
});
