import { beforeAll, describe, expect, it } from 'vitest';
import { isUsable } from '../../../scripts/tools/example-tools.ts';
import { submissionSchema } from '../../../shared/contract/submission.ts';
import { root } from '../docs/user-shell.ts';
import { household } from './household.ts';

const { folder, machine } = household(['ada', 'bob', 'cy'], { slots: 1 });
const head = 'import os, sys, time, skein, concurrent.futures as cf\n';

describe.skipIf(!isUsable('/usr/bin/python3'))(
  'the Python package, installed from its wheel',
  { timeout: 120_000 },
  () => {
    let python: string;
    const run = async (program: string, files = {}) =>
      (await folder({ ...files, 'main.py': head + program })).sh(`${python} main.py`);
    beforeAll(async () => {
      const { sh, cwd } = await folder();
      python = `${cwd}/venv/bin/python`;
      await sh(`cp -r ${root}/python source; find source > before; /usr/bin/python3 -m venv --system-site-packages venv
      ${python} -m pip wheel --no-index --no-deps --no-build-isolation ./source; ${python} -m pip install --no-index *.whl
      find source | cmp before; test -e venv/lib/*/site-packages/skein/py.typed; cd source; ${python} -m mypy`);
    }, 180_000);

    it('leaves no socket unclosed', async () => {
      const { sh } = await folder({
        'main.py': `import skein
with skein.Executor(1) as pool: pool.submit(int).result()
client = skein.Skein()
with client.lock("tidy"): [task.text() for task in client.submit(["true"]).results()]
try: client.call("nobody", timeout=0.1)
except skein.SkeinError: pass`,
      });
      expect(await sh(`${python} -X dev main.py 2>&1`)).toBe('');
    });

    it('runs closures and local modules in reused processes on all machines', async () => {
      const program = `
offset = 10
def work(n):
    from tools.maths import square
    print("printed")
    time.sleep(0.1)
    return square(n) + offset, os.getpid()
with skein.Executor(needs="ram>=1G") as pool:
    values, pids = zip(*pool.map(work, range(90)))
    print(list(values) == [n * n + 10 for n in range(90)], len(set(pids)), sum(pool.map(lambda n: n, range(5000))))`;
      expect(await run(program, { 'tools/maths.py': 'def square(n): return n * n' })).toBe(
        `${'printed\n'.repeat(90)}True 3 12497500`,
      );
    });

    it('gives way between calls and while idle, and comes back', async () => {
      const program = `
def call(): time.sleep(0.05); return os.getpid()
def other(priority):
    with skein.Executor(on="bob", priority=priority) as pool: return pool.submit(abs, -1).result()
with skein.Executor(on="bob") as pool:
    first = pool.submit(call).result()
    calls = [pool.submit(call) for _ in range(5000)]
    print(other("high"), calls[-1].done())
    for each in calls: each.cancel()
    print(pool.submit(call).result() != first, other("low"))`;
      expect(await run(program)).toBe('1 False\nTrue 1');
    });

    it('prints, warns, writes, imports and starts processes like a ProcessPoolExecutor', async () => {
      const program = (executor: string) => `
import multiprocessing, own, pathlib, warnings
def start(word): os.environ["WORD"] = word
def double(n): return 2 * n
def work(n):
    print("été", os.environ["WORD"], own.rate(), flush=True)
    os.system(f"echo child; mkdir -p out; echo {n} > out/{n}")
    with open("log", "a") as log: print(n, file=log)
    pathlib.Path("old").write_text("new")
    with multiprocessing.Pool(1) as inner: return inner.map(double, [n])
with ${executor}(2, initializer=start, initargs=["ready"]) as pool:
    for n in range(3): print(pool.submit(work, n).result(), sorted(os.listdir("out")), open("log").read(), open("old").read(), flush=True)
warnings.simplefilter("error", FutureWarning)
with ${executor}(1) as pool: print(repr(pool.submit(warnings.warn, "soon", FutureWarning).exception()))
with ${executor}(1, initializer=start) as pool: print(type(pool.submit(int).exception()))`;
      const files = {
        'own/__init__.py': 'import pkgutil\ndef rate(): return pkgutil.get_data("own", "rate")',
        'own/rate': '0.2',
        log: 'first\n',
        old: 'old',
      };
      expect(await run(program('skein.Executor'), files)).toBe(await run(program('cf.ProcessPoolExecutor'), files));
    });

    it('runs one version of a module until it is reloaded, and stops joblib’s calls after an error', async () => {
      const program = `
import importlib, joblib, model, pathlib
with skein.Executor() as pool:
    pool.submit(model.f, 0).result()
    pathlib.Path("model.py").write_text("def f(_): return 'corrected'")
    print(set(pool.map(model.f, range(30))))
    importlib.reload(model)
    print(set(pool.map(model.f, range(30))))
try:
    with skein.parallel_backend(): joblib.Parallel()(joblib.delayed(time.sleep)(n) for n in [-1, 600, 600])
except ValueError: print("stopped")`;
      expect(await run(program, { 'model.py': 'import time\ndef f(_): return time.sleep(0.1) or "old"' })).toBe(
        "{'old'}\n{'corrected'}\nstopped",
      );
    });

    it('takes the fields of a job as options, and no others', async () => {
      const said = await run(
        'print(*skein._job.FIELDS)\ntry: skein.Executor(not_on="bob", need="gpu")\nexcept TypeError as error: print(error)',
      );
      expect(said.split('\n')).toEqual([
        Object.keys(submissionSchema.shape).sort().join(' '),
        expect.stringContaining("'need'. Did you mean 'needs'?"),
      ]);
    });

    it('sends a shared argument once, but again after it has changed', async () => {
      const program = `
import numpy
def look(options): return int(options["data"].sum()), int(open("/proc/self/io").read().split()[1]) / 8e6
with skein.Executor(1, on="bob") as pool:
    data = numpy.ones(1_000_000)
    seen = list(pool.map(look, [{"n": "x" * n, "data": data} for n in range(20)]))
    data[0] = 5
    print(round(seen[-1][1] - seen[0][1]), pool.submit(look, options={"data": data}).result()[0])`;
      expect(await run(program)).toBe('0 1000004');
    });

    it('has remote tracebacks, timeouts and cancellation, and survives a crash', async () => {
      const program = `
def divide(): return 1 / 0
with skein.Executor(1, on="bob") as pool:
    error = pool.submit(divide).exception()
    print(type(error).__name__, "on bob" in str(error.__cause__), "in divide" in str(error.__cause__))
    print(pool.submit(os._exit, 1).exception().code, [f.result() for f in cf.as_completed([pool.submit(abs, -1)])])
    slow = pool.submit(time.sleep, 600)
    try: slow.result(timeout=1)
    except cf.TimeoutError: print(pool.submit(abs, 1).cancel(), slow.cancel())
    pool.terminate_workers()
print(type(slow.exception()).__name__)`;
      expect(await run(program)).toBe('ZeroDivisionError True True\ntask-failed [1]\nTrue False\nCancelledError');
    });

    it('goes to the machine that has a package, or says what is missing', async () => {
      const { id } = (await machine('cy').api.swarm.overview()).view.self;
      const files = {
        'site-packages/rare.py': 'def answer(): return 42',
        py: `#!/bin/sh\ntest $SKEIN_PEER != ${id} || export PYTHONPATH=site-packages\nexec /usr/bin/python3 "$@"`,
        old: `#!/bin/sh\nexec /usr/bin/python3 -c "import runpy, sys; sys.version_info = (3, 7); runpy.run_path('$1', run_name='__main__')"`,
      };
      const program = `
sys.path.append(os.path.abspath("site-packages")); import rare
for options in [dict(python="./py", prefer="bob"), dict(python="./py", on="bob"), dict(python="./old", on="bob"), dict(needs="ram>=900T"), dict(setup="exit 4", on="bob"), dict(python="no-python")]:
    with skein.Executor(1, inputs=["py", "old", "site-packages"], **options) as pool:
        future = pool.submit(rare.answer)
        print(future.exception() or future.result())`;
      const expected = [
        '^42$',
        "No module named 'rare' on bob",
        'bob has Python 3.7',
        'No machine can',
        'set-up failed',
        'no-python',
      ];
      expect((await run(program, files)).split('\n')).toEqual(expected.map((text) => expect.stringMatching(text)));
    });

    it('leaves out a machine on which all calls or the initializer fail, and repeats nothing with once', async () => {
      const { id } = (await machine('bob').api.swarm.overview()).view.self;
      const program = `
def check(): assert os.environ["SKEIN_PEER"] != "${id}"
def crash(): os.environ["SKEIN_PEER"] != "${id}" or os._exit(1)
for call, options in [(check, {}), (crash, {}), (int, dict(initializer=check)), (check, dict(once=True))]:
    with skein.Executor(1, prefer="bob", **options) as pool:
        print(sum(each.exception() is not None for each in [pool.submit(call) for _ in range(20)]))`;
      expect(await run(program)).toBe('0\n0\n0\n5');
    });

    it('moves even a single call away from a broken package, but not for a mistake of its own', async () => {
      const { id } = (await machine('bob').api.swarm.overview()).view.self;
      const onBob = (statement: string) => `import os\nif os.environ.get("SKEIN_PEER") == "${id}": ${statement}`;
      const files = {
        'site-packages/unlinked.py': onBob('raise ImportError("libopenblas")'),
        'site-packages/mismatched.py': onBob('raise ValueError("dtype size changed")'),
        'site-packages/crashing.py': onBob('os._exit(1)'),
        'site-packages/hopeless.py': 'raise ImportError',
        'own.py': 'import mismatched',
      };
      const program = `
sys.path.append(os.path.abspath("site-packages"))
def call(statement): sys.path.append("site-packages"); exec(statement)
imports = [f"import {name}" for name in ["unlinked", "own", "crashing", "hopeless"]] + ["from os import typo"]
for statement, options in [(each, {}) for each in imports] + [(imports[0], dict(once=True))]:
    with skein.Executor(1, prefer="bob", inputs="site-packages", **options) as pool:
        error = pool.submit(call, statement).exception()
        print(error and str(error.__cause__ or error).splitlines()[0])`;
      expect(await run(program, files)).toBe('None\nNone\nNone\non bob\non bob\non bob');
    });

    it('blames a machine only on evidence', async () => {
      expect(await (await folder()).sh(`${python} ${root}/test/checkers/python_blame.py 2>&1`)).toBe('');
    });

    it('shows a pool that had spare workers as succeeded, unless it was terminated', async () => {
      const program = `
for end in ["shutdown", "terminate_workers"]:
    pool = skein.Executor(at_once=1)
    list(pool.map(abs, range(3)))
    node = skein.Skein()
    node.ask("tasks/arrange", selector="last", held=True)
    getattr(pool, end)()
    os.system("skein wait last >/dev/null 2>&1; skein explain last | head -1")`;
      expect(await run(program)).toMatch(/succeeded.*\n.*cancelled/);
    });

    it('gives the local result of a grid search, although a machine is killed halfway', async () => {
      const { sh } = await folder({
        'main.py': `${head}
from sklearn import datasets, model_selection, svm
log, main = os.path.abspath("fits"), os.getpid()
def score(model, x, y):
    if os.getpid() != main:
        with open(log, "a") as file: print(os.environ["SKEIN_PEER"], file=file)
        while len(set(open(log))) < 3: time.sleep(0.1)
        time.sleep(0.3)
    return model.score(x, y)
def search(n_jobs):
    grid = model_selection.GridSearchCV(svm.SVC(), {"C": [0.1, 1, 10], "gamma": [0.01, 0.1, 1]}, scoring=score, n_jobs=n_jobs)
    return list(grid.fit(*datasets.load_iris(return_X_y=True)).cv_results_["mean_test_score"])
with skein.parallel_backend():
    remote = search(-1)
print(remote == search(1), len(set(open(log))))`,
      });
      const killed = sh("half() { awk 'END { exit NR < 22 }' fits; }; eventually half || eventually half").then(() =>
        machine('bob').kill(),
      );
      expect((await Promise.all([sh(`${python} main.py`), killed]))[0]).toBe('True 3');
    });
  },
);
