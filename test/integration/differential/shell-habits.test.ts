/** What people bring along from a shell, cron and GNU Parallel. */
import { expect, it, vi } from 'vitest';
import { sharedHousehold } from '../large-work/household.ts';

vi.setConfig({ testTimeout: 180_000 });
const { folder, machine } = sharedHousehold(['ada', 'bob']);
const allLines = 'grep -r "" . --exclude-dir=.git | sort; find . -name .git -prune -o -type d -print | sort';

/** Runs a script twice: with functions that stand in for Skein, and with the real one. */
async function expectLocalResult(files: Record<string, string>, script: string): Promise<void> {
  const local = `run() { sh -c "\${@: -1}"; }; here() { run "$@"; }
    each() { local command="\${@: -1}"; for i in 1 2 3 4 5; do sh -c "\${command//'{index}'/$i}"; done; }`;
  const swarm = `with() { skein "\${@:1:$#-1}" -- sh -c "\${@: -1}"; }
    run() { with run --only-named --on bob "$@"; }; here() { with here --on bob "$@"; }; each() { with submit --only-named --wait --array 1-5 "$@" >&2; }`;
  const resultWith = async (functions: string) => (await folder(files)).sh(`${functions}\n${script}\n${allLines}`);
  expect(await resultWith(swarm)).toBe(await resultWith(local));
}

it.each([
  `run 'echo a >> log'; run --overwrite 'echo a >> log'; run --output log 'wc -l < log >> log'`,
  `each 'echo same >> log; echo {index} >> new'; each --overwrite --output log 'echo {index} | tee -a log > /dev/null'`,
  `each --retries 1 'echo {index} >> log; test "$SKEIN_ATTEMPT" != 1'`,
  `for n in 1 2; do run --overwrite '[ -f t ] || echo head > t; echo row >> t; echo first > u; echo second >> u'; done`,
  `mkdir logs; cp log logs/2; each 'echo x >> logs/{index}'; run 'sh nightly.sh'`,
  `run --overwrite 'echo a >> "\${LOG:-log}"'; run --overwrite 'if false; then rm log; fi; for f in lo; do echo b >> \${f}g; done'`,
  `echo 1 > s.csv; run --overwrite 'echo x >> $(echo new).csv; echo 2 > s.csv'`,
  `echo 'D=$(dirname "$0"); L="\${L:-$D/log}"' > conf; run '. ./conf; echo a >> "$L"; echo b >> $PWD/log'`,
  `echo 'print(1, file=open("log", "a"))' > p.py; each 'python3 p.py {index}'`,
  `here 'echo a >> log'; here --output log 'echo b >> log'`,
  `mkdir -p out/deep bin 3; echo old > out/x; each 'echo {index} > out/deep/{index}'; run --output out/y 'sort -o out/y log; test -d out'; run 'cp log bin; cp log out/'`,
  `mkdir -p d/{1..5}; touch d/1/old; each --output 'd/{index}/x' 'cp log d/{index}/x'`,
  `mkdir out; echo out > .gitignore; here --output out 'echo 1 > out/a'`,
])('writes the local files: %s', (script) =>
  expectLocalResult({ log: 'last year\n', 'nightly.sh': 'LOG=log\necho night >> "$LOG"\n' }, script),
);

it('neither sends nor replaces a secret or ignored file that is appended to', async () => {
  const { sh } = await folder({ '.env': 'old\n', 'a.log': 'old\n', '.skeinignore': '*.log\n' });
  const said = await sh(
    `skein run --overwrite --only-named --exclude .env -- sh -c 'ls -A; echo new >> .env; echo new >> $(echo a).log' 2>&1 || echo exit $?`,
  );
  expect(said).toMatch(/To finish: skein apply \d+.*exit 125$/s);
  expect(said).toMatch(/a\.log was not sent, so it was kept; the new lines are in a \(from job \d+\)\.log/);
  expect(said).not.toMatch(/^(\.env|a\.log)$/m);
  await sh(`skein here --exclude '.env*' -- sh -c 'echo newer >> a.log'`);
  expect(await sh('cat .env .env?* a.log a\\ * | xargs')).toBe('old new old new');
});

it('keeps a log that a program appends to by itself', async () => {
  const { sh } = await folder({ 'a.log': 'old\n', 'p.awk': 'BEGIN { print "new" >> "a.log" }' });
  expect(await sh('! skein run --overwrite --only-named -- awk -f p.awk; cat a.log a\\ *')).toBe('old\nnew');
});

it('fails if a Makefile appends to a table that was not sent, and adds the lines on request', async () => {
  const { sh } = await folder({ 't.csv': 'old\n', Makefile: 'all:\n\t@echo new >> t.csv\n' });
  expect(await sh('! skein run --input Makefile -- make; skein apply last >&2; cat t*')).toBe('old\nnew');
});

it('says how to get one table if Python tasks append to one that does not exist', async () => {
  const { sh } = await folder({ 'row.py': 'import sys\nopen("t.csv", "a").write(sys.argv[1] + "\\n")\n' });
  const sweep = 'skein submit --wait --array 1-3 -- python3 row.py {}';
  expect(await sh(`! ${sweep} 2>&1`)).toMatch(/t\.csv did not exist yet.*create t\.csv/);
  expect(await sh('! skein apply last 2>&1')).toMatch(/t\.csv.*cannot be merged/);
  expect(await sh(`{ skein undo last --yes; touch t.csv; ${sweep}; } >&2; sort t*`)).toBe('1\n2\n3');
});

it('starts no later step after lines that could not be added', async () => {
  const { sh } = await folder({ table: 'old\n' });
  const append = 'echo {index} | dd of=t$(echo able) oflag=append conv=notrunc';
  await sh(`skein submit --only-named --wait --array 1-2 -- sh -c '${append}' || test $? = 10`);
  await expect(sh('skein submit --wait --after last -- sort -o table table')).rejects.toThrow('exit code');
  expect(await sh('cat table')).toBe('old');
});

it.each([
  ['ignored', 'echo 0 >> ignored', 'sort -o ignored ignored', '0\nold'],
  ['table', 'echo head > table', 'echo row >> table', 'head\nrow'],
])('gives a later step the whole file: %s', async (file, first, second, expected) => {
  const { sh } = await folder({ [file]: 'old\n', '.gitignore': 'ignored\n' });
  await sh(
    `git init -q; skein submit --wait -- sh -c '${first}'; skein submit --wait --after last -- sh -c '${second}'`,
  );
  expect(await sh(`cat ${file}`)).toBe(expected);
});

it('adds no line twice with --new-only or retry', async () => {
  const { sh } = await folder({ 'a.in': 'a\n', 'b.in': 'b\n', log: '' });
  const { cwd: gate } = await folder();
  const submit = `skein submit --only-named --wait --new-only --each-file '*.in' -- sh -c 'cat {} >> log; test {} = a.in -o -e ${gate}/go' >&2`;
  await sh(`${submit} || true; touch ${gate}/go; skein retry last; skein wait last; echo c > c.in; ${submit}`);
  expect(await sh('xargs < log')).toBe('a b c');
});

it('follows a corrected row with --new-only, ignores a rotated log, and gathers no log', async () => {
  const { sh } = await folder();
  const submit = `skein submit --wait --new-only --overwrite --each-row x.csv -- sh -c 'echo {v} > {id}.out; echo {id} >> r.log' >&2`;
  expect(await sh(`for v in a b a; do printf "id,v\\n1,$v\\n2,x\\n" > x.csv; ${submit}; cat 1.out; done | xargs`)).toBe(
    'a b a',
  );
  expect(await sh(`${submit}; skein submit --wait --gather last -- sh -c 'cat {results} > all' >&2; xargs < all`)).toBe(
    'a x',
  );
  await sh(`rm r.log; ${submit}; test ! -e r.log`);
});

it('sends the files that git sees', async () => {
  const { sh } = await folder({
    '.gitignore': '*.dat\nbuild\n',
    'a.dat': '',
    'b.dat': '',
    'build/kept': '',
    'build/made': '',
    diary: '',
  });
  await sh(
    'git init -q; git add -f a.dat build/kept; echo diary > .git/mine; git config core.excludesFile $PWD/.git/mine',
  );
  const seen = await sh('git ls-files -co --exclude-standard | sort');
  for (const how of ['run --input . --gitignore', 'here --gitignore'])
    expect(await sh(`skein ${how} -- find -type f | cut -c3- | sort`)).toBe(seen);
  expect(await sh('echo broken > .git/index; skein here --gitignore -- true 2>&1')).toContain('git could not list');
});

it('skips superseded results, but not new or named ones', async () => {
  const { sh, cwd } = await folder({ 'b.txt': 'mine\n' });
  // Only a job from before 0.9 renames an earlier result.
  for (const script of ['echo old > a.txt', 'echo new > a.txt; echo beside > b.txt']) {
    const asBefore = {
      apply: false,
      namedFiles: false,
      fixedInputs: true,
      delivery: { replacesEarlierResults: false },
    };
    const { job } = await machine().api.tasks.submit({ argv: ['sh', '-c', script], cwd, ...asBefore });
    await sh(`skein wait ${job}`);
  }
  expect(await sh(`skein submit -k --each-file '*.txt' -- cat 2> said | sort | xargs`)).toBe('beside mine new');
  expect(await sh('cat said')).toMatch(/left from an earlier run: a \(from job/);
  expect(await sh('skein submit -k --each-file a\\ * -- cat')).toBe('old');
  expect(await sh(`skein plan remove $(skein submit --watch '*.txt' -- true 2> said); cat said`)).toContain(
    'a (from job',
  );
});

it('repeats a job with today’s list, or says that it cannot', async () => {
  const { sh } = await folder({ list: 'a\n', 'job.yaml': 'command: touch {}\neach-line: [x]\n' });
  await sh('skein submit --wait --each-line list -- touch {}; echo b > list; skein again last --wait; test -e b');
  await sh(
    `plan=$(skein submit --every '30 days' --each-line list -- touch {}); echo c > list; skein plan now $plan --wait; test -e c`,
  );
  expect(await sh('rm list; skein again last --wait 2>&1')).toContain('list no longer exists');
  await sh('skein submit -f job.yaml --wait; sed -i s/x/y/ job.yaml; skein again last --wait; test -e y');
  expect(await sh('echo z | skein submit --each-line - -- true; skein again last 2>&1')).toContain(
    'as it was first submitted',
  );
});

it('names the failed items by cause', async () => {
  const { sh } = await folder();
  const job = `printf 'ant\\nbee\\ncow\\n' | skein submit --wait --each-line - -- sh -c '[ {} = cow ] && exit 3; echo no {} here >&2; exit 2'`;
  for (const command of [`${job} 2>&1 > /dev/null || true`, 'skein show last'])
    expect(await sh(command)).toMatch(/ant, bee: no ant here \(exit code 2\)\n +cow: .*code 3/);
});

it.each([
  ['skein submit --dry-run --array 1-2 -- echo {#}', /write \{index\}/],
  ['skein submit --dry-run -- echo ::: a', /--each x=/],
  [`echo 'command: date > x' | skein submit --dry-run -f -`, /line 1.*sh -c 'date > x'/],
  [`mkdir 'P [24]'; skein submit --watch 'P [24]/*.txt' -- true`, /Write: P \[\[\]24\]\/\*\.txt/],
  ["printf '```yaml\\ncommand: date\\n```\\n' | skein submit -f -", /Markdown/],
  [`printf 'command:\u00a0date\\n' | skein submit -f -`, /no-break space/],
])('explains %s', async (command, expected) => {
  expect(await (await folder()).sh(`${command} 2>&1 || true`)).toMatch(expected);
});

it('runs a scheduled pipeline over a growing table through restarts, as a shell would', async () => {
  const { sh, cwd } = await folder({ 'orders.csv': 'id,amount\na,1\n' });
  await sh(`mkdir out; cat > nightly.yaml <<'END'
every: minute
overwrite: true
only-named: true
steps:
  price:
    each-row: orders.csv
    command: sh -c 'expr {amount} + 100 > out/{id}.txt'
  total:
    gather: price
    command: sh -c 'until test -e /.${cwd}/go; do sleep 0.1; done; cat {results} > total.txt'
  report:
    after: total
    command: sh -c 'xargs < total.txt >> history.log'
  alarm:
    after: total:failed
    command: 'true'
END
    skein submit -f nightly.yaml; skein plan pause nightly; skein plan now nightly || true; eventually test -e out/a.txt`);
  expect(await sh('skein plan now nightly 2>&1 || true')).toContain('previous run');
  await machine().kill();
  await machine().start();
  const runs = async () =>
    (await machine().api.plans.show({ selector: 'nightly' })).plan.runs.map(({ state }) => state);
  await sh('touch go');
  await expect.poll(runs, { timeout: 60_000 }).toEqual(['succeeded']);
  await sh(
    `echo b,2 >> orders.csv; skein plan now nightly --wait; sed -i s/a,1/a,5/ orders.csv; skein plan resume nightly`,
  );
  await machine().stop();
  await machine().start();
  await expect.poll(runs, { timeout: 120_000 }).toEqual(['succeeded', 'succeeded', 'succeeded']);
  expect(await sh('skein plan pause nightly; cat history.log')).toBe('101\n101 102\n105 102');
  const local = await folder({ 'orders.csv': 'id,amount\na,1\n' });
  await local.sh(`mkdir out
    nightly() {
      tail -n +2 orders.csv | while IFS=, read id amount; do expr $amount + 100 > out/$id.txt; done
      cat out/*.txt > total.txt
      xargs < total.txt >> history.log
    }
    nightly; echo b,2 >> orders.csv; nightly; sed -i s/a,1/a,5/ orders.csv; nightly`);
  const results = 'grep -r "" . --exclude=nightly.yaml | sort';
  expect(await sh(results)).toBe(await local.sh(results));
  expect(await sh('skein plans | grep -c "^[0-9]* *nightly/"')).toBe('4');
});
