import { spawnSync } from 'node:child_process';
import { describe, expect, it } from 'vitest';
import { isUsable } from '../../../scripts/tools/example-tools.ts';
import { root } from '../docs/user-shell.ts';
import { household } from './household.ts';

const hasSandbox = spawnSync('bwrap', ['--unshare-all', '--ro-bind', '/', '/', 'true']).status === 0;
const { folder } = household(['ada', 'bob', 'cy'], { slots: 1, keepsSandbox: hasSandbox });

/** `run` prints the outcome of one call in a pool of its own. With the argument `local`, pools are local. */
const head = `import concurrent.futures as cf, glob, os, shutil, sys, tempfile, skein
from pathlib import Path
def pool(on="bob", **options):
    return cf.ThreadPoolExecutor(1) if "local" in sys.argv else skein.Executor(1, on=on, **options)
def show(future):
    try: print(future.result(), flush=True)
    except skein.SkeinError as error: print("SkeinError:", error, flush=True)
def run(call, **options):
    with pool(**options) as executor: show(executor.submit(call))
`;
const listFiles = `find . -path ./.skein-removed -prune -o -type d -print -o ! -name main.py -exec grep -aH '' {} + | sort`;
const data = { 'data/a.csv': 'a', 'data/b.csv': 'b', 'results.json': 'mine' };

async function outcome(program: string, files: Record<string, string>, where = 'swarm') {
  const { sh } = await folder({ ...files, 'main.py': head + program });
  const before = await sh(listFiles);
  const lines = (await sh(`PYTHONPATH=${root}/python /usr/bin/python3 -B main.py ${where}`)).split('\n');
  return { lines, before, after: await sh(listFiles), sh };
}

async function expectLocalResult(program: string, files: Record<string, string>) {
  const [remote, local] = await Promise.all([outcome(program, files), outcome(program, files, 'local')]);
  expect({ lines: remote.lines, files: remote.after }).toEqual({ lines: local.lines, files: local.after });
  return remote;
}

const refusal = (text: string) => expect.stringMatching(`^SkeinError: .*${text}`);

describe.skipIf(!isUsable('/usr/bin/python3'))('the files of a Python pool', { timeout: 300_000 }, () => {
  it('fails a call that looks for what was not sent, and changes nothing', async () => {
    const calls = [
      'glob.glob("data/*.csv")',
      'list(Path().rglob("*.csv"))',
      'os.listdir("data")',
      'list(os.walk("data"))',
      'os.path.exists("data/a.csv")',
      'Path("data/a.csv").is_file()',
      'open("data/a.csv").read()',
      'Path("data/a.csv").unlink(missing_ok=True)',
      'shutil.rmtree("data", ignore_errors=True)',
      'os.rename("data", "old")',
    ];
    const program = calls.map((call) => `run(lambda: (Path("new").write_text("x"), ${call}))`).join('\n');
    const { lines, before, after } = await outcome(program, data);
    expect(lines).toEqual(calls.map(() => refusal(String.raw`data/a.csv, .* not sent.*inputs=\['data'\]`)));
    expect(after).toBe(before);
  });

  it('fails a call that was sent only a part of what it lists, and the pool with it', async () => {
    const program = `
run(lambda: glob.glob("data/*.csv"), inputs="data/a.csv")
run(int, initializer=lambda: os.listdir("data"), inputs="data/a.csv")
with pool() as executor:
    show(executor.submit(os.path.exists, "results.json"))
    try: executor.submit(int)
    except skein.SkeinError as error: print(error.code)`;
    expect((await outcome(program, data)).lines).toEqual([
      refusal('data/b.csv'),
      refusal('data/b.csv'),
      refusal('results.json'),
      'precondition-failed',
    ]);
  });

  it('gives the local result once the files are sent', async () => {
    await expectLocalResult(
      `
run(lambda: (sorted(glob.glob("data/*.csv")), sorted(os.listdir("data")), os.path.exists("nothing")), inputs="data")
run(lambda: (glob.glob("*.json"), [name for name in os.listdir() if name.endswith(".json")]), inputs="*.json")
run(lambda: sorted(map(str, Path().rglob("*.csv"))), inputs="data")
run(lambda: Path("results.json").write_text(Path("results.json").read_text() + " and more"), inputs="results.json")
run(lambda: sorted(name for _, _, names in os.walk(".") for name in names if name.endswith(".csv")), project=True)`,
      { ...data, 'data/.DS_Store': '', 'notes.txt': 'unsent' },
    );
  });

  it('keeps a file that a call did not find and wrote anew, unless it may be overwritten', async () => {
    const program = `
def update():
    old = Path("results.json").read_text() if os.path.exists("results.json") else ""
    Path("results.json").write_text(old + "new")
for options in [{}, dict(exclude="results.json"), dict(overwrite=True)]:
    run(update, **options)
    print(Path("results.json").read_text())`;
    expect((await outcome(program, data)).lines).toEqual([
      refusal('results.json'),
      'mine',
      'None',
      'mine',
      'None',
      'new',
    ]);
  });

  it('fails a call whose program has written a file that it did not have, and keeps both', async () => {
    const { lines, after } = await outcome('run(lambda: os.system("echo new >> results.json"))', data);
    expect(lines).toEqual([refusal('results.json .*overwrite=True')]);
    expect(after).toMatch(/results \(from task \d+\.0\)\.json:new\n.*results\.json:mine/);
  });

  it('fails a call that uses a file which has changed here since its worker got it', async () => {
    const program = `
def count(): return Path("count").write_text(Path("count").read_text() + "+")
with pool(inputs="count") as first, pool(inputs="count", on="cy") as second:
    for executor in [first, first, second, first]: show(executor.submit(count))
for change in [lambda: Path("data/c.csv").touch(), lambda: os.remove("data/a.csv")]:
    with pool(inputs="data") as executor:
        show(executor.submit(lambda: len(os.listdir("data"))))
        change()
        show(executor.submit(os.listdir, "data"))`;
    const { lines, after } = await outcome(program, { ...data, count: '+' });
    expect(lines).toEqual([
      ...['2', '3', '4', refusal('count, which has changed')],
      ...['2', refusal('data/c.csv'), '3', refusal('data/a.csv')],
    ]);
    expect(after).toContain('count:++++\n');
  });

  it('removes and renames files and folders, and keeps the removed files aside', async () => {
    const { sh } = await expectLocalResult(
      `
def tidy():
    os.remove("a")
    os.rename("b", "moved")
    os.rename("data", "old")
    shutil.rmtree("tree")
    os.system("mv c by-shell")
run(tidy, inputs=["a", "b", "c", "data", "tree"])
with pool() as executor:
    show(executor.submit(Path("part").write_text, "result"))
    show(executor.submit(os.replace, "part", "whole"))
run(lambda: os.path.exists("whole"), project=True)`,
      { ...data, a: 'first', b: 'second', c: 'third', 'tree/deep/leaf': 'leaf' },
    );
    expect(await sh('cat .skein-removed/*/a')).toBe('first');
  });

  it('deletes the files that were removed over a week ago', async () => {
    const program = `
os.utime(".skein-removed/task-old", (0, 0))
run(lambda: os.remove("results.json"), inputs="results.json")`;
    const { sh } = await outcome(program, {
      ...data,
      '.skein-removed/task-old/a': '',
      '.skein-removed/task-new/b': '',
    });
    expect(await sh('find .skein-removed/task-* -type f -printf "%f\\n" | sort')).toBe('b\nresults.json');
  });

  it('keeps a file that was edited here before a call removed it, and the originals with an output folder', async () => {
    const program = `
with pool(inputs="results.json") as executor:
    executor.submit(int).result()
    Path("results.json").write_text("edited")
    show(executor.submit(os.remove, "results.json"))
run(lambda: os.rename("data/a.csv", "c.csv"), inputs="data", output_folder="out")`;
    const { lines, after } = await outcome(program, data);
    expect(lines).toEqual([refusal('removed results.json'), 'None']);
    expect(after).toMatch(/data\/a\.csv:a.*out\/c\.csv:a.*results\.json:edited/s);
  });

  it('fails a call whose change cannot come back, and then removes nothing', async () => {
    const program = `
run(lambda: shutil.move("results.json", Path.home() / "results.json"), inputs="results.json")
run(lambda: os.symlink("data", "latest"))`;
    const { lines, before, after } = await outcome(program, data);
    expect(lines).toEqual([refusal('~/results.json on its machine'), refusal('symbolic link latest')]);
    expect(after).toBe(before);
  });

  it.skipIf(!hasSandbox)('fails a call that uses an absolute path which its machine does not share', async () => {
    const program = `
here = Path.cwd()
run(lambda: Path("/tmp/pool-result.txt").write_text("x"))
run(lambda: list((here / "data").glob("*.csv")), inputs="data")
run(lambda: (here / "shared.txt").write_text("x"), on="ada")`;
    expect((await outcome(program, data)).lines).toEqual([
      refusal('/tmp/pool-result.txt on its machine'),
      refusal('/data, which exists here.*relative path'),
      '1',
    ]);
  });

  it('raises on shutdown for a change that is found only when the worker exits', async () => {
    const program = `
def later():
    original = sys.modules["_worker_files"].WorkingFolder.close
    sys.modules["_worker_files"].WorkingFolder.close = lambda self: (os.system("echo new > results.json"), original(self))
try: run(later)
except skein.SkeinError as error: print(error.code)`;
    expect((await outcome(program, data)).lines).toEqual(['None', 'already-exists']);
  });

  it('sees the folders that exist here', async () => {
    await expectLocalResult(
      `
def train():
    for name in ["1", "2"]:
        if not os.path.exists(f"runs/{name}"):
            os.makedirs(f"runs/{name}")
            Path(f"runs/{name}/model").write_text("new")
    Path("data/c.csv").write_text("c")
run(train)`,
      { ...data, 'runs/1/model': 'old' },
    );
  });

  it('lets ordinary calls run again over their earlier results, with caches and temporary files', async () => {
    await expectLocalResult(
      `
import importlib.metadata, inspect, joblib, own, traceback
def double(n): return 2 * n
def work():
    os.makedirs("out/deep", exist_ok=True)
    Path("out/deep/text").resolve().write_text(own.word())
    shutil.copy2("out/deep/text", "out/copy")
    os.system("echo same > out/native")
    with tempfile.NamedTemporaryFile("w", dir="out", delete=False) as file: file.write("whole")
    os.replace(file.name, "out/atomic")
    with tempfile.TemporaryDirectory() as scratch: Path(scratch, "data").mkdir()
    tempfile.mkstemp(dir=Path.home() if "local" in sys.argv else None)
    (Path.home() / ".cache").mkdir(exist_ok=True)
    (Path.home() / ".cache/settings").write_text("x")
    with open("log", "a") as log: print("line", file=log)
    importlib.metadata.version("joblib"), traceback.format_stack(), inspect.stack()
    return joblib.Memory("cache", verbose=0).cache(double)(2), sorted(glob.glob("out/deep/*"))
for _ in range(2): run(work)
shutil.rmtree("cache")`,
      { ...data, 'own.py': 'def word(): return "word"', log: 'first\n' },
    );
  });

  it('lets calls that are pending together create the same file in several workers', async () => {
    const program = `
def work(n):
    if not os.path.exists("model"): Path("model").write_text("weights")
    os.makedirs("out", exist_ok=True)
    if not os.path.exists(f"out/{n}"): Path(f"out/{n}").write_text(Path("model").read_text())
    return n
with skein.Executor(on="bob", max_tasks_per_child=1) as executor:
    print(list(executor.map(work, range(4))), sorted(os.listdir("out")))`;
    expect((await outcome(program, {})).lines).toEqual(["[0, 1, 2, 3] ['0', '1', '2', '3']"]);
  });
});
