import { execFileSync } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join, relative } from 'node:path';
import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest';
import { pythonSingleFile, renderPythonSingleFile } from '../../../scripts/reference/python-single-file.ts';
import { connect, type HeldLock, type Skein, type TakenMessage } from '../../../src-main/hosts/client/main.ts';
import { household } from '../large-work/household.ts';

const { machine, folder } = household(['ada']);
const warnings: string[] = [];
let skein: Skein;
beforeAll(async () => void (skein = await connect({ home: machine().home, onWarning: (text) => warnings.push(text) })));
afterAll(() => skein.close());

it('a copy of examples/python/skein.py is the whole client', async () => {
  const copy = readFileSync(pythonSingleFile, 'utf8');
  expect(copy === renderPythonSingleFile(), 'run: npm run reference').toBe(true);
  const server = createServer(({ method, headers }, response) => response.end(`${method} ${headers.authorization}`));
  onTestFinished(() => void server.close());
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const { sh } = await folder({
    'skein.py': copy,
    'methods.py': readFileSync(join(import.meta.dirname, 'methods.py'), 'utf8'),
  });
  expect(await sh(`python3 -S methods.py ${(server.address() as AddressInfo).port} 2>&1 || true`)).toMatch(/\nOK$/);
});

it('a misspelt or misplaced guard writes nothing, and another unknown field is reported once', async () => {
  const { sh } = await folder({
    't.json': '{"compare":[],"thenOperations":[{"type":"put","key":"k","value":"stale"}]}',
  });
  for (const _ of [1, 2]) await skein.put('k', 'good', { comment: '' } as never);
  expect(warnings.splice(0)).toEqual([expect.stringContaining('“comment”')]);
  expect(await sh('! skein kv txn t.json 2>&1')).toContain('Did you mean “compares”?');
  const lock = await skein.lock('k', (held) => held);
  await expect(skein.put('k', 'stale', lock)).rejects.toMatchObject({ code: 'bad-input' });
  await expect(skein.compareAndSet('k', 'good', 'stale', { lock } as never)).rejects.toMatchObject({
    code: 'bad-input',
  });
  await expect(skein.delete('k', { lock })).rejects.toMatchObject({ code: 'precondition-failed' });
  expect(await skein.get('k')).toBe('good');
});

it('an option that never reaches the node is reported too', async () => {
  for (const _ of [1, 2]) await skein.get('k', { stale: true } as never);
  await skein.lock('k', (held) => skein.get('k', held));
  const job = await skein.submit(['true'], { cwd: (await folder()).cwd });
  await job.done({ timeoutMs: 1 } as never);
  expect(warnings.splice(0)).toEqual(['get() ignores the option “stale”.', 'done() ignores the option “timeoutMs”.']);
});

it('mail with a key is delivered once to each mailbox, whichever client sends it', async () => {
  const { sh } = await folder({ 'skein.py': renderPythonSingleFile() });
  for (const box of ['bills', 'bills', 'parcels']) await skein.send('ada', box, 'first', { key: 'order 7' });
  await sh(`skein mail send ada bills again --key 'order 7'`);
  await sh(`python3 -c 'import skein; skein.Skein().send("ada", "bills", "again", key="order 7")'`);
  for (const box of ['bills', 'parcels'])
    expect((await skein.api.mail.show({ box })).messages).toMatchObject([{ body: 'first' }]);
});

it('a relative path starts at the program’s folder, and never at the node’s', async () => {
  const { cwd, sh } = await folder({ 'skein.py': renderPythonSingleFile(), attachment: 'right' });
  await skein.enqueue('paths', '', { file: relative('.', join(cwd, 'attachment')) });
  await sh(`python3 -c 'import skein; skein.Skein().enqueue("paths", "", file="attachment")'`);
  expect(await sh('skein queue take paths --until-empty -- cat')).toBe('rightright');
  const job = await skein.submit(['cat'], { cwd, onlyNamed: true, stdin: { type: 'file', path: 'attachment' } });
  expect(await Array.fromAsync(job.results(), (task) => task.text())).toEqual(['right']);
  for (const call of [
    () => skein.api.queues.put({ queue: 'paths', messages: [{ file: 'attachment' }] }),
    () => skein.api.tasks.findProject({ cwd: '.' }),
    () => skein.api.results.undo({ selector: String(job.id), cwd: '.' }),
  ])
    await expect(call()).rejects.toMatchObject({ code: 'bad-input', message: expect.stringContaining('absolute') });
});

it('a message whose results conflict stays with its job, and a retry processes it again', async () => {
  const { sh } = await folder({ counter: '0' });
  for (const body of ['a', 'b']) await skein.enqueue('conflicts', body);
  const outcome = await sh(
    `skein submit --project --each-message conflicts --wait -- sh -c 'tee invoice' 2>&1 || true`,
  );
  expect(outcome).toContain('This job keeps them');
  expect(await sh('skein retry last 2>&1')).toContain('Running 1 task');
  await sh('skein wait last || true');
  const { view } = await skein.api.tasks.show({ selector: 'last' });
  const { index } = view.tasks.find(({ attempts }) => attempts.length === 2)!;
  expect(await sh(`skein logs ${view.job.id}.${index}`)).toBe('ab'[index]);
});

it('a service gets the caller’s Authorization, but never the node’s token', async () => {
  const token = readFileSync(join(machine().home, 'api-token'), 'utf8').trim();
  await skein.offer('llm', ({ headers }) => new Response(String(headers.get('authorization'))));
  const { sh } = await folder();
  for (const [authorization, seen] of [
    ['Bearer key', 'Bearer key'],
    [`Bearer ${token}`, 'null'],
  ] as const) {
    expect(await sh(`skein call -n llm --header 'Authorization: ${authorization}'`)).toBe(seen);
    // The first call finds out that later ones can be multiplexed.
    for (const _ of [1, 2]) expect(await (await skein.call('llm', { headers: { authorization } })).text()).toBe(seen);
  }
});

it('a message stays in its queue if the handler is a generator', async () => {
  await skein.enqueue('g', 'a');
  await expect(
    skein.take('g', async function* () {
      yield 1;
    }),
  ).rejects.toThrow(TypeError);
  await expect
    .poll(async () => (await skein.api.queues.show({ queue: 'g' })).queue)
    .toMatchObject({ ready: 1, done: 0 });
});

const refused = { code: 'precondition-failed' };

it('no write gets through once a lock around it is lost', async () => {
  const { jobFiles, kv, locks, mail, plans, queues, table } = skein.api;
  const work = async ({ name, token }: HeldLock) => {
    await skein.put('stock', 'held');
    await locks.forceRelease({ name, token, reason: 'test' });
    const writes: (() => Promise<unknown>)[] = [
      () => skein.put('stock', 'stale'),
      () => skein.delete('stock'),
      () => skein.compareAndSet('stock', 'held', 'stale'),
      () => kv.transact({ elseOperations: [{ type: 'delete', key: 'stock' }] }),
      () => skein.enqueue('stock', 'stale'),
      () => queues.purge({ queue: 'stock' }),
      () => skein.send('ada', 'stock', 'stale', { wait: true }),
      () => skein.publish('stock', 'stale'),
      () => table.put({ name: 'stock', value: 'stale' }),
      () => skein.submit(['true']),
      () =>
        plans.add({ submission: { argv: ['true'], cwd: '/' }, when: { type: 'every', text: '1h', timeZone: 'UTC' } }),
      () => jobFiles.save({ name: 'stale', text: 'run: "true"' }),
      () => skein.job(1).cancel(),
      () => mail.clear({ box: 'stock' }),
    ];
    for (const write of writes) outcomes.push(await skein.lock('inner', write).catch((error: unknown) => error));
    await kv.put({ key: 'note', value: 'lost', fences: [] });
  };
  const outcomes: unknown[] = [];
  await expect(skein.lock('stock', work, { mode: 'permit', permits: 2 })).rejects.toThrow('was lost');
  expect(outcomes).toMatchObject(Array.from({ length: 14 }, () => refused));
  expect([await skein.get('stock'), await skein.get('note')]).toEqual(['held', 'lost']);
});

it('a program can cancel its own job after it has lost its lock', async () => {
  const { cwd } = await folder();
  const states: string[] = [];
  const work = async ({ name, token }: HeldLock) => {
    const job = await skein.submit(['sleep', '600'], { cwd });
    await skein.api.locks.forceRelease({ name, token, reason: 'test' });
    await job.cancel();
    states.push((await job.done()).state);
  };
  await expect(skein.lock('own-job', work)).rejects.toThrow('was lost');
  expect(states).toEqual(['cancelled']);
});

it('a release refuses neither a write that nobody has awaited nor a later one', async () => {
  const released = Promise.withResolvers<void>();
  const writes = await skein.lock('r', () => [skein.put('r', '1'), released.promise.then(() => skein.put('r', '2'))]);
  released.resolve();
  await Promise.all(writes);
  expect(await skein.get('r')).toBe('2');
});

it('the processes of skein lock and of a task write only until their lock is lost', async () => {
  const { sh } = await folder();
  const write = (fences: string) => sh(`SKEIN_FENCES='${fences}' skein kv put shell 1 2>&1 || echo $?`);
  const released = await sh(`skein lock a -- skein lock b -- sh -c 'skein kv put shell 0; printenv SKEIN_FENCES'`);
  expect(await write(released)).toContain('has revision');
  const lose = 'printenv SKEIN_FENCES; skein lock force c --token $SKEIN_FENCING_TOKEN --reason test; sleep 600';
  const lost = await sh(`skein lock c -- sh -c '${lose}' || true`);
  expect(await write(`${released} ${lost}`)).toMatch(/lock c is no longer held.*\n6$/s);
  expect(await write(await sh('skein run --lock d -- printenv SKEIN_FENCES < /dev/null'))).toContain(
    'lock d is no longer held',
  );
});

it('the body of a message is whole, or reading it throws', async () => {
  const text = 'ü,100\r\n'.repeat(150_000);
  const { cwd, sh } = await folder({ large: text });
  await sh(String.raw`printf 'M\374ller' > latin`);
  for (const name of ['large', 'latin', 'large']) await skein.enqueue('files', '', { file: join(cwd, name) });
  expect(await sh('skein queue peek files || echo $?')).toBe('2');
  const seen: unknown[] = [];
  const stop = new AbortController();
  const work = async (message: TakenMessage) => {
    if (seen.length > 0) stop.abort();
    seen.push(await Promise.try(() => message.body === text).catch(({ code }) => code), (await message.bytes()).length);
  };
  await skein.take('files', work, stop);
  expect(seen).toEqual([true, Buffer.byteLength(text), 'bad-input', 6]);
  expect(JSON.parse(await sh('skein queue take files --json')).body === text).toBe(true);
  await expect(skein.put('k', 'M\udcfcller')).rejects.toMatchObject({ code: 'bad-input' });
});

it.each([
  ['queue put q', 'queue take q --until-empty -- cat'],
  ['mail send ada m', 'mail read m -- cat'],
])('after %s, a line arrives as a line and a stream as it is', async (add, read) => {
  const { sh } = await folder();
  await sh(`echo a | skein ${add} --each-line; skein ${add} b; printf c | skein ${add}; echo d | skein ${add}`);
  expect(await sh(`skein ${read}`)).toBe('a\nb\ncd');
});

it('the task of a message reads a line, however long, and uses no try if it lacks a program', async () => {
  const { sh } = await folder();
  for (const body of ['a', 'b'.repeat(20_000)]) await skein.enqueue('tasks', body, { retries: 0, isLine: true });
  await sh(`skein submit --each-message tasks --wait -- sh -c 'exit 127' || true`);
  const job = await skein.submit(['wc', '-l'], {
    each: { type: 'messages', queue: 'tasks' },
    cwd: (await folder()).cwd,
  });
  expect(await Array.fromAsync(job.results(), async (task) => Number(await task.text()))).toEqual([1, 1]);
});

it('a consumer that lacks its program stops, and uses no try', async () => {
  const { sh } = await folder();
  await skein.enqueue('lacks', 'a', { retries: 0 });
  await skein.send('ada', 'lacks', 'a');
  expect(await sh('skein queue take lacks --jobs 2 -- not-installed 2>&1 || echo $?')).toMatch(
    /not-installed.*\n127$/s,
  );
  expect(await sh(`skein queue take lacks --until-empty -- sh -c /dev/null || echo $?`)).toBe('126');
  expect(await sh('skein mail read lacks --follow -- sh -c not-installed || echo $?')).toBe('127');
  await expect(skein.take('lacks', () => execFileSync('not-installed'))).rejects.toMatchObject({ code: 'ENOENT' });
  expect(await sh('skein queue take lacks --until-empty -- printenv SKEIN_TRY')).toBe('1');
});

it('a message that names a missing program does not block its queue, and can be removed', async () => {
  const { sh } = await folder();
  for (const body of ['not-installed', 'echo good']) await skein.enqueue('typo', body);
  const take = 'skein queue take typo --until-empty -- sh 2>&1 || true';
  expect(await sh(`${take}; ${take}; ${take}`)).toMatch(/^good$.*skein queue remove typo 1$/ms);
  await sh('skein queue remove typo 1');
  expect((await skein.api.queues.show({ queue: 'typo' })).queue).toMatchObject({ ready: 0, failed: 0, done: 1 });

  for (const body of ['not-installed', 'echo good']) await skein.send('ada', 'typo', body, { wait: true });
  const [remove] = /skein mail clear .*/.exec(await sh('skein mail read typo -- sh 2>&1 || true')) ?? [];
  expect(await sh(`${remove} >&2; skein mail read typo -- sh`)).toBe('good');
});

it('a handler fails if it has not looked at a failed job of its own', async () => {
  const { id } = await skein.submit(['false'], { cwd: (await folder()).cwd });
  const handle = async (body: string): Promise<string> => {
    const job = await skein.job(id).done();
    return body === 'checks' ? job.state : 'shipped';
  };
  for (const body of ['ignores', 'checks']) {
    const stop = new AbortController();
    await skein.enqueue('orders', body, { retries: 0 });
    await skein.take('orders', () => handle(body).finally(() => stop.abort()), stop);
  }
  const { messages } = await skein.api.queues.show({ queue: 'orders' });
  expect(messages).toMatchObject([
    { body: 'ignores', state: 'failed', reason: expect.stringContaining('not succeeded') as string },
  ]);

  await skein.offer('orders', async (request) => new Response(await handle(await request.text())), {
    onError: () => undefined,
  });
  for (const [body, status] of [
    ['ignores', 500],
    ['checks', 200],
    ['ignores', 500],
  ] as const)
    expect((await skein.call('orders', { method: 'POST', body })).status).toBe(status);

  await skein.send('ada', 'orders', '');
  for await (const message of skein.receive('orders')) {
    await handle('ignores');
    await expect(message.confirm()).rejects.toMatchObject({ code: 'task-failed' });
    break;
  }
  for await (const message of skein.receive('orders')) {
    await handle('checks');
    await message.confirm();
    break;
  }
});

it('the output of a failed task is only given to a program that knows of the failure', async () => {
  const { cwd, sh } = await folder();
  const job = await skein.submit(['sh', '-c', 'echo half; exit 3'], { cwd });
  const [task] = await Array.fromAsync(job.results());
  await expect(task?.text()).rejects.toMatchObject({ code: 'task-failed' });
  await expect(task?.bytes()).rejects.toMatchObject({ code: 'task-failed' });
  expect([task?.state, await task?.text()]).toEqual(['failed', 'half\n']);
  const library = new URL('../../../src-main/hosts/client/main.ts', import.meta.url).href;
  const done = `(await (await (await import("${library}")).connect()).job(${job.id}).done())`;
  expect(await sh(`node -e '${done}' 2>&1 || echo $?; node -e '${done}.state'`)).toMatch(/not checked its state.\n1$/);
});

it('a subscription gets what is published once it is active', async () => {
  const events = (await skein.subscribe('t'))[Symbol.asyncIterator]();
  await skein.publish('t', 'hello');
  expect((await events.next()).value).toMatchObject({ type: 'post', from: 'ada', body: 'hello' });
});

const held = 'echo $SKEIN_FENCING_TOKEN > token; sleep 600 & wait';
const untilHeld = 'until [ -s token ]; do sleep 0.1; done';

it.each(['TERM', 'HUP'])('skein lock passes SIG%s on as it is', async (signal) => {
  const { sh } = await folder();
  const lock = `skein lock s -- sh -c 'trap "echo got it; exit 3" ${signal}; echo $PPID > pid; ${held}'`;
  expect(await sh(`${lock} & ${untilHeld}; kill -${signal} $(cat pid); wait $! || echo $?`)).toBe('got it\n3');
});

it('a forced lock gives exit code 5, although the command answers SIGTERM with 0', async () => {
  const { sh } = await folder();
  const force = 'skein lock force f --token $(cat token) --reason stuck';
  expect(
    await sh(`skein lock f -- sh -c 'trap "exit 0" TERM; ${held}' & ${untilHeld}; ${force}; wait $! || echo $?`),
  ).toBe('5');
});

it('a latch heeds the flags that it lists, and warns of another', async () => {
  const { sh } = await folder();
  const latch = (flags: string) => sh(`skein lock latch l ${flags} -- echo ran 2>&1 || echo $?`);
  await skein.api.locks.acquire({ name: 'l', mode: 'shared' });
  expect(await latch('--try')).toMatch(/\n6$/);
  expect(await latch('--timeout 200ms')).toMatch(/\n8$/);
  expect(await latch('--shared --until-released')).toBe('skein: --until-released has no effect on “lock latch”.\nran');
});

it('a repeated request for a persistent lock gets the token of the first', async () => {
  const request = { name: 'p', requestId: crypto.randomUUID() };
  const first = await skein.api.locks.acquire(request);
  await machine().kill();
  await machine().start();
  expect(await skein.api.locks.acquire(request)).toEqual(first);
});

it('skein run goes on after a restart, and prints nothing twice', async () => {
  const { cwd, sh } = await folder();
  const output = sh(
    `skein run --only-named --repeatable -- sh -c 'echo 1; until [ -e "/.${cwd}/go" ]; do sleep 0.1; done; echo 2' < /dev/null > out; cat out`,
  );
  await sh('until [ -s out ]; do sleep 0.1; done');
  await machine().stop();
  await machine().start();
  await sh('touch go');
  expect(await output).toBe('1\n2');
});

it('a plain command is lost in a restart, says that it may have run, and runs again only when it is retried', async () => {
  const { cwd, sh } = await folder();
  const job = await sh(`skein submit -- sh -c 'echo sent >> "/.${cwd}/sent"; [ $SKEIN_ATTEMPT = 2 ] || sleep 60'`);
  await sh('until [ -s sent ]; do sleep 0.1; done');
  await machine().stop();
  await machine().start();
  expect(await sh(`skein wait ${job} 2>&1 || echo $?`)).toMatch(/may have run.*\n12$/s);
  expect(await sh(`cat sent; skein retry ${job}; skein wait ${job} >&2; wc -l < sent`)).toMatch(/^sent\s+2$/);
});

it('logs --follow goes on with the next attempt', async () => {
  const { cwd, sh } = await folder();
  const task = `echo $SKEIN_ATTEMPT; until [ -s "/.${cwd}/out" ]; do sleep 0.1; done; [ $SKEIN_ATTEMPT = 2 ]`;
  expect(await sh(`skein logs -f $(skein submit --only-named --retries 1 -- sh -c '${task}') > out; cat out`)).toBe(
    '1\n2',
  );
});
