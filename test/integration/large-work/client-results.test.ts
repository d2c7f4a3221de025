import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { root } from '../docs/user-shell.ts';
import { household } from './household.ts';

const { folder } = household(['ada']);

/** Each prints the result files as `results()` yields their tasks. The task's script is the argument. */
const files = {
  'use.py': `import sys
from skein import Skein, SkeinError
job = Skein().submit(["sh", "-c", sys.argv[1]], lines="abc", outputs=["{line}"], outputFolder="out")
for step in (lambda: "".join(open("out/" + task.label).read() for task in job.results()), lambda: job.done()["state"]):
    try: print(step())
    except SkeinError as error: print(error.code)`,
  'use.mjs': `import { readFileSync } from 'node:fs';
import { connect } from '${join(root, 'src-main/hosts/client/main.ts')}';
const skein = await connect();
const job = await skein.submit(['sh', '-c', process.argv[2]], { lines: [...'abc'], outputs: ['{line}'], outputFolder: 'out' });
const read = Array.fromAsync(job.results(), ({ label }) => readFileSync('out/' + label));
console.log(await read.then((texts) => texts.join(''), ({ code }) => code));
console.log(await job.done().then(({ state }) => state, ({ code }) => code));
await skein.close();`,
  // These compress the text files by a script, which raises a question, and print each outcome.
  'zip.py': `from skein import NeedsAnswerError, Skein, SkeinError
import os
try: Skein().submit(["sh", "zip.sh", "{file}"], files="*.txt")
except NeedsAnswerError as error: print(error.code, len(error.options), "project" in error.options and "project")
try: list(Skein().submit(["sh", "zip.sh", "{file}"], files="*.txt", only_named=True).results())
except SkeinError as error: print(error.code)
print(*sorted(name for name in os.listdir() if ".txt" in name))`,
  'zip.mjs': `import { readdirSync } from 'node:fs';
import { connect } from '${join(root, 'src-main/hosts/client/main.ts')}';
const skein = await connect();
const submit = (more) => skein.submit(['sh', 'zip.sh', '{file}'], { files: '*.txt', ...more });
await submit().catch(({ code, options }) => console.log(code, options.length, options[0]));
await Array.fromAsync((await submit({ onlyNamed: true })).results()).catch(({ code }) => console.log(code));
console.log(...readdirSync('.').filter((name) => name.includes('.txt')));
await skein.close();`,
};

describe.each([
  ['Python', `PYTHONPATH='${join(root, 'python')}' python3 -B use.py`],
  ['TypeScript', 'node use.mjs'],
])('the %s client', (_, program) => {
  it('yields a task once its files are there', async () => {
    const { sh } = await folder(files);
    expect(await sh(`${program} 'printf {line} >{line}'`)).toBe('abc\nsucceeded');
  });

  it('gets a question as an error, and with an answer the folder that the command leaves locally', async () => {
    const { sh } = await folder({ ...files, 'a.txt': 'a', 'b.txt': 'b', 'zip.sh': 'gzip -$LEVEL $1' });
    expect(await sh(`LEVEL=9 ${program.replace('use.', 'zip.')}`)).toBe('needs-answer 2 project\na.txt.gz b.txt.gz');
  });

  it('reports tasks that changed one file, and a command that failed only at its exit', async () => {
    const { sh } = await folder({ ...files, 'a.txt': 'a', 'b.txt': 'b', 'zip.sh': 'echo "# $1" > zip.sh' });
    const zip = program.replace('use.', 'zip.');
    expect(await sh(zip)).toContain('\nprecondition-failed\n');
    const unchecked = await sh(`echo 'exit 3' > zip.sh; ${zip} 2>&1 || echo $?`);
    expect(unchecked).not.toContain('precondition-failed');
    expect(unchecked).toMatch(/has not checked.*\n1$/s);
  });

  it('reports results that cannot be written', async () => {
    const { sh } = await folder(files);
    expect(await sh(`${program} "rmdir '/.$PWD/out'; touch '/.$PWD/out' {line}"`)).toBe(
      'precondition-failed\nprecondition-failed',
    );
  });
});
