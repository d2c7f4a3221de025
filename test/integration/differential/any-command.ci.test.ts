/** Generated programs through every form of job. For more than this slice: `SEED=7 RUNS=50 npm test -- any-command`. */
import { describe, expect, it } from 'vitest';
import { findSystemTool } from '../../../scripts/tools/system-tools.ts';
import fc from '../../seeded-check.ts';
import { householdWithViews, sharedHousehold } from '../large-work/household.ts';
import { hasFuse } from '../view/has-fuse.ts';
import { folderPrograms, itemPrograms, startingFiles } from './folder-programs.ts';

const numRuns = Number(process.env['RUNS'] ?? 3);
const slow = { timeout: 180_000 };
/** The rows of tasks arrive in any order. */
const tree = String.raw`find . -type f -printf '%p %y %m ' -exec sh -c 'case $0 in *.csv) sort "$0";; *) cat "$0";; esac | cksum' {} \; -o -printf '%p %y %m\n' | sort`;

/** The files in a `tree` that are not empty. */
const contentsIn = (listing: string) =>
  [...listing.matchAll(/^\.\/(.+) f \d+ (\d+) [1-9]\d*$/gm)].map(([, path = '', checksum]) => ({ path, checksum }));

const stepsOf = (program: string): string => program.replace(/^.*?\nattempt\(l/s, 'attempt(l');

async function sidesOf({ folder }: ReturnType<typeof sharedHousehold>, program: string) {
  const files = { ...startingFiles, 'prog.py': program };
  const { sh } = await folder(Object.fromEntries(Object.entries(files).map(([path, text]) => [`start/${path}`, text])));
  const inSide = (side: string, script: string) => sh(`set +ex; cd ${side}; ${script}`);
  return {
    inSide,
    start: await inSide('start', tree),
    /** Runs a command in a new copy of the folder. */
    async run(side: string, command: string) {
      await sh(`cp -a start ${side}`);
      const code = await inSide(side, `{ ${command}; } > ../${side}.out 2> ../${side}.err; echo $?`);
      const result = { printed: await sh(`cat ${side}.out`), files: await inSide(side, tree) };
      return { code, said: await sh(`cat ${side}.err`), result };
    },
  };
}

const items = `--each-file '*.in' 'sub/*.in'`;
const loop = 'for item in *.in sub/*.in; do python3 prog.py "$item"; done';

describe.each([
  {
    name: 'one command',
    programs: folderPrograms,
    local: 'python3 prog.py',
    whole: ['here --not-on ada', 'run --project', 'run --input .', 'submit -k --project'],
    unanswered: ['run', 'submit -k'],
    command: 'python3 prog.py',
  },
  {
    name: 'a list of tasks',
    programs: itemPrograms,
    local: loop,
    whole: [`here ${items}`, `submit -k --project ${items}`, `submit -k --input . ${items}`],
    unanswered: [`submit -k ${items}`],
    command: 'python3 prog.py {file}',
  },
])('$name', async ({ programs, local, whole, unanswered, command }) => {
  const home = sharedHousehold(['ada', 'bob']);

  it.each(await fc.sample(fc.noBias(programs), { numRuns }))(
    'gives the local result or is refused, in program %#',
    slow,
    async (program) => {
      const { run, inSide, start } = await sidesOf(home, program);
      const { result: expected } = await run('local', local);
      for (const [at, form] of whole.entries()) {
        const side = `whole${at}`;
        const { code, said, result } = await run(side, `skein ${form} -- ${command}`);
        const about = `${form}\n${said}\n${stepsOf(program)}`;
        // Without a sandbox, a task that reads and deletes a file, and writes none, may have moved it elsewhere on the worker.
        const kept = /kept here: (.+)\. The command ran without a sandbox/.exec(said)?.[1]?.split(', ');
        if (kept !== undefined) {
          const keptIn = (listing: string) => contentsIn(listing).filter(({ path }) => kept.includes(path));
          expect([keptIn(result.files), keptIn(expected.files)], about).toEqual([keptIn(start), []]);
          expect(keptIn(start), about).toHaveLength(kept.length);
          // In a list, other tasks may have written files.
          if (programs === folderPrograms)
            expect(contentsIn(start), about).toEqual(expect.arrayContaining(contentsIn(expected.files)));
          expect([code, result.printed], about).toEqual([expect.stringMatching(/^(10|125)$/), expected.printed]);
          expect(await inSide(side, `skein apply last > /dev/null; ${tree}`), about).toBe(expected.files);
        } else expect({ code, ...result }, about).toEqual({ code: '0', ...expected });
        expect(await inSide(side, `skein undo last --yes > /dev/null; ${tree}`), `undo after ${about}`).toBe(start);
        expect(await inSide(side, `skein apply last > /dev/null; ${tree}`), `redo after ${about}`).toBe(expected.files);
      }
      for (const [at, form] of unanswered.entries()) {
        const { code, said, result } = await run(`unanswered${at}`, `skein ${form} -- ${command}`);
        expect(code, form).not.toBe('0');
        expect(said, form).toContain('--project');
        expect(result, form).toEqual({ printed: '', files: start });
      }
    },
  );
});

describe.skipIf(!hasFuse() || findSystemTool('bwrap') === null)('in a view, without any answer,', async () => {
  const home = householdWithViews();
  const forms = [
    { programs: folderPrograms, local: 'python3 prog.py', remote: 'run --on bob -- python3 prog.py' },
    { programs: itemPrograms, local: loop, remote: `submit -k --on bob ${items} -- python3 prog.py {file}` },
  ];
  for (const { programs, local, remote } of forms)
    it.each(await fc.sample(fc.noBias(programs), { numRuns }))(
      `skein ${remote} gives the local result, in program %#`,
      slow,
      async (program) => {
        const { run, inSide, start } = await sidesOf(home, program);
        const { result: expected } = await run('local', local);
        const { code, said, result } = await run('view', `skein ${remote}`);
        const about = `${said}\n${stepsOf(program)}`;
        expect({ code, ...result }, about).toEqual({ code: '0', ...expected });
        expect(await inSide('view', `skein undo last --yes > /dev/null; ${tree}`), `undo after ${about}`).toBe(start);
      },
    );
});
