/** Generates programs that work on files which their command does not name, in ways that no reading of their text would find. */
import fc from '../../seeded-check.ts';

export const startingFiles = {
  '.gitignore': '*.bak\n',
  'a.txt': 'alpha\n',
  'b.txt': 'beta\n',
  'with space.txt': 'gamma\n',
  'empty.dat': '',
  'table.csv': 'name,size\n',
  'sub/c.txt': 'gamma\n',
  'sub/deep/d.txt': 'delta\n',
  'one.in': '1\n',
  'one.gain': '7\n',
  'two.in': '2\n',
  'sub/three.in': '3\n',
};

const prelude = String.raw`
import os, shutil, sys
def read(p):
    with open(p) as f: return f.read()
def write(p, text, mode="w"):
    os.makedirs(os.path.dirname(p) or ".", exist_ok=True)
    with open(p, mode) as f: f.write(text)
def show(p): print(p, repr(read(p)))
def names(): print(sorted(os.path.join(d, n) for d, _, ns in os.walk(".") for n in ns))
def append(p, text): write(p, text, "a")
def edit(p): write(p + ".tmp", read(p).upper() + "!"); os.replace(p + ".tmp", p)
def move(p, q): os.makedirs(os.path.dirname(q) or ".", exist_ok=True); os.rename(p, q)
def attempt(step):
    try: step()
    except OSError as error: print(type(error).__name__)
`;

const program = (steps: readonly string[], start = ''): string =>
  `${prelude}${start}${steps.map((step) => `attempt(lambda: ${step})\n`).join('')}`;

const file = fc
  .constantFrom(
    'a.txt',
    'A.txt',
    'b.txt',
    'with space.txt',
    'empty.dat',
    'table.csv',
    'sub/c.txt',
    'sub/deep/d.txt',
    'new.txt',
    'out/new.bin',
    'kept.bak',
  )
  .map((name) => JSON.stringify(name));
const folder = fc.constantFrom('sub', 'sub/deep', 'out', 'moved', 'old.bak').map((name) => JSON.stringify(name));

/** One command in a folder. */
export const folderPrograms = fc
  .array(
    fc.oneof(
      fc.constant('names()'),
      file.map((path) => `show(${path})`),
      fc.tuple(file, fc.nat(9)).map(([path, text]) => `write(${path}, "text ${text}")`),
      file.map((path) => `append(${path}, "row\\n")`),
      file.map((path) => `edit(${path})`),
      file.map((path) => `os.remove(${path})`),
      file.map((path) => `os.chmod(${path}, 0o755)`),
      fc.tuple(file, file).map(([from, to]) => `move(${from}, ${to})`),
      fc.tuple(file, file).map(([from, to]) => `shutil.copy(${from}, ${to})`),
      fc.tuple(folder, folder).map(([from, to]) => `os.rename(${from}, ${to})`),
      folder.map((path) => `shutil.rmtree(${path})`),
      folder.map((path) => `os.makedirs(${path})`),
      folder.map((path) => `os.chmod(${path}, 0o700)`),
    ),
    { minLength: 4, maxLength: 10 },
  )
  .map((steps) => program(steps));

/** One task for each `*.in`. Tasks do not see each other's changes, so each writes only its own files and appends to one table. */
export const itemPrograms = fc
  .array(
    fc.constantFrom(
      'show("a.txt")',
      'show(stem + ".gain")',
      'write(stem + ".out", read(item) + read("b.txt"))',
      'append("table.csv", item + "," + str(len(item)) + "\\n")',
      'append(item, "more\\n")',
      'edit(item)',
      'move(item, "done/" + os.path.basename(item))',
      'os.remove(stem + ".gain")',
      'os.remove(item)',
    ),
    { minLength: 3, maxLength: 6 },
  )
  .map((steps) => program(steps, 'item = sys.argv[1]; stem = item[:-3]\n'));
