/** Generated programs through every form of job. For more than this slice: `SEED=7 RUNS=50 npm test -- any-command`. */
import { describe, expect, it } from 'vitest';
import fc from '../../seeded-check.ts';
import { household } from '../large-work/household.ts';
import { folderPrograms, itemPrograms, startingFiles } from './folder-programs.ts';

const { folder } = household(['ada', 'bob'], { slots: 2 });
const numRuns = Number(process.env['RUNS'] ?? 3);
const slow = { timeout: 180_000 };
/** The rows of tasks arrive in any order. */
const tree = String.raw`find . -type f -printf '%p %y %m ' -exec sh -c 'case $0 in *.csv) sort "$0";; *) cat "$0";; esac | cksum' {} \; -o -printf '%p %y %m\n' | sort`;
/** What Skein says of every job, whatever its result. */
const routine = /^(Sending |Not sent, because it is ignored|Job \d+: |Outputs are in |Output: |$)/;

async function sidesOf(program: string) {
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
      const said = (await sh(`cat ${side}.err`)).split('\n').filter((line) => !routine.test(line));
      return { code, said, result: { printed: await sh(`cat ${side}.out`), files: await inSide(side, tree) } };
    },
  };
}

/** The names in the lines that only one of two listings has. */
function differingNames(one: string, other: string): string[] {
  const [left, right] = [one, other].map((listing) => new Set(listing.split('\n')));
  return [...left!, ...right!]
    .filter((line) => left!.has(line) !== right!.has(line))
    .map((line) => line.replace(/^\.\/(.*?) [dfl] \d+.*$/, '$1'));
}

const items = `--each-file '*.in' 'sub/*.in'`;
const loop = 'for item in *.in sub/*.in; do python3 prog.py "$item"; done';

describe.each([
  {
    name: 'one command',
    programs: folderPrograms,
    local: 'python3 prog.py',
    exact: ['here --not-on ada --apply -- python3 prog.py', 'run --input . --apply -- python3 prog.py'],
    others: [
      'here -- python3 prog.py',
      'run --input . -- python3 prog.py',
      'submit -k -- python3 prog.py',
      'submit -k --project -- python3 prog.py',
    ],
  },
  {
    name: 'a list of tasks',
    programs: itemPrograms,
    local: loop,
    exact: [`here --apply ${items} -- python3 prog.py {file}`],
    others: [
      `submit -k --project ${items} -- python3 prog.py {file}`,
      `submit -k --apply ${items} -- python3 prog.py {file}`,
      `submit -k --input . ${items} -- python3 prog.py {file}`,
    ],
  },
])('$name', ({ programs, local, exact, others }) => {
  it.each(fc.sample(programs, { numRuns, unbiased: true }))(
    'gives the local result or says why not, in program %#',
    slow,
    async (program) => {
      const { run, inSide, start } = await sidesOf(program);
      const { result: expected } = await run('local', local);
      for (const [at, form] of [...exact, ...others].entries()) {
        const side = `side${at}`;
        const { code, said, result } = await run(side, `skein ${form}`);
        const about = `${form}\n${said.join('\n')}\n${program.replace(/^.*?\nattempt\(l/s, 'attempt(l')}`;
        // Ignored files stay on the worker, and so do the files that may have become them.
        const isIgnoring =
          /here|--project/.test(form) && said.some((line) => /^Ignored files changed.*\.bak/.test(line));
        const differing = differingNames(result.files, expected.files);
        const isSaid = said.some(
          (line) => line.includes('do not see') || differing.some((name) => line.includes(name)),
        );
        if (exact.includes(form) && !isIgnoring) expect({ code, ...result }, about).toEqual({ code: '0', ...expected });
        else if (code === '0' && !isSaid) expect(result, about).toEqual(expected);
        expect(await inSide(side, `skein undo last --yes > /dev/null; ${tree}`), `undo after ${about}`).toBe(start);
        // With the whole folder, apply makes up for the missing flag.
        if (/here|--project|--input/.test(form) && !isIgnoring)
          expect(await inSide(side, `skein apply last > /dev/null; ${tree}`), `apply after ${about}`).toBe(
            expected.files,
          );
      }
    },
  );
});
