/** What a task changes in its view is changed on the submitter. For more random scripts: `SEED=1 RUNS=50 npm test -- delivered-changes`. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { householdWithViews } from '../large-work/household.ts';
import { hasFuse } from './has-fuse.ts';
import { randomScript } from './random-script.ts';

const slow = { timeout: 180_000 };
const firstSeed = Number(process.env['SEED'] ?? 1);
const seeds = Array.from({ length: Number(process.env['RUNS'] ?? 2) }, (_, index) => firstSeed + index);

const tree = String.raw`find . -type f -printf '%p %m ' -exec sh -c 'cksum < "$0"' {} \; -o -printf '%p %y %m %l\n' | sort`;
/** The times that were given or set. Undo gives some files the current time. */
const times = String.raw`find . -type f ! -newermt 2020-01-01 -printf '%p %Ts\n' | sort`;

describe.skipIf(!hasFuse())('the changes of a task in a view', () => {
  const { folder } = householdWithViews();

  it.each(seeds)('are those of a local run, and undo takes them back, for script %i', slow, async (seed) => {
    const { cwd, sh } = await folder();
    const { script, files } = randomScript(cwd, seed, 4 + (seed % 5) * 5);
    writeFileSync(join(cwd, 'script'), script);
    const form = seed % 2 === 0 ? 'here' : 'run';
    const worker = seed % 4 < 2 ? 'bob' : 'cy';
    const job = `skein ${form} --on ${worker} -- sh -s ../out ${files.map((name) => `'${name}'`).join(' ')} < ../../script`;
    const said = await sh(`cp -a start job; cd job/work; ${job} 2>&1 || echo "exit code $?"`);
    const about = `${cwd}\n${job}\n${script}\n${said}`;
    const listing = (side: string, what = tree) => sh(`set +x; cd ${side}; ${what}`);

    expect(said, about).not.toContain('exit code');
    expect(await listing('job', `${tree}; ${times}`), about).toBe(await listing('local', `${tree}; ${times}`));
    const undone = await sh('cd job/work; skein undo last --yes 2>&1 || true');
    expect(await listing('job'), `${about}\n${undone}`).toBe(await listing('start'));
  });
});
