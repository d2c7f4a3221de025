import { open, readdir, readFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { json } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';
import { expect, it, onTestFinished } from 'vitest';
import { unpackedTool } from '../../../scripts/tools/system-tools.ts';
import { sharedHousehold } from './household.ts';

const { folder, machine } = sharedHousehold(['ada', 'bob', 'cy']);

it('processes 1,000 slowly copied files once each and whole, across a crash', { timeout: 300_000 }, async () => {
  const { sh, cwd } = await folder({ 'inbox/.keep': '', 'done/.keep': '' });
  await sh(
    `skein submit --name scans --watch 'inbox/*.txt' --not-on ada --into done --stdout '{stem}.out' -- sh -c 'tee -a /.${cwd}/runs < {}'`,
  );
  const copies = Array.from({ length: 1_000 }, async (_, n) => {
    await sleep(n * 15);
    const file = await open(join(cwd, 'inbox', `${n}.txt`), 'w');
    await file.write(`${n} `);
    // Some copies stall for longer than a file takes to settle.
    await sleep(n % 100 === 0 && process.platform === 'linux' ? 8_000 : 300);
    await file.write('whole\n');
    await file.close();
  });
  const results = async () => (await readdir(join(cwd, 'done'))).filter((name) => name.endsWith('.out')).length;
  await expect.poll(results, { timeout: 60_000 }).toBeGreaterThan(50);
  await machine().kill();
  await machine().start();
  await Promise.all(copies);
  await expect.poll(results, { timeout: 120_000 }).toBe(1_000);
  expect((await readFile(join(cwd, 'runs'), 'utf8')).trim().split('\n').sort()).toEqual(
    copies.map((_, n) => `${n} whole`).sort(),
  );
  await sh('skein plan remove scans');
});

it('leaves its own results alone, runs changed files again, and retries failures', async () => {
  const { sh, cwd } = await folder({ 'a.txt': 'one', 'b.txt': 'bad' });
  await sh(`skein submit --only-named --name notes --watch '*.txt' --overwrite --stdout '{stem}-copy.txt' -- sh -c 'echo {name} >> /.${cwd}/runs; test -e /.${cwd}/ok -o {stem} = a && cat {}'
    eventually test -e a-copy.txt; echo two > a.txt; eventually grep two a-copy.txt
    skein plan show notes | grep 'b.txt.*exit code 1'
    touch ok; skein plan retry notes; eventually test -e b-copy.txt; skein plan remove notes`);
  expect(await sh('sort runs | xargs')).toBe('a.txt a.txt b.txt b.txt');
});

it('runs a command once the results are there, and calls a webhook until it answers', async () => {
  const bodies: unknown[] = [];
  const server = createServer((request, response) => {
    if (request.headers.authorization !== `Basic ${btoa('ada:100%sure!')}`) return void response.writeHead(401).end();
    void json(request).then((body) => response.writeHead(bodies.push(body) < 2 ? 503 : 204).end());
  });
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  onTestFinished(() => void server.close());
  const { sh } = await folder();
  const hooks = `--webhook http://ada:100%sure%21@127.0.0.1:${(server.address() as AddressInfo).port}/ --on-end 'echo "$SKEIN_JOB_NAME" $SKEIN_JOB_STATE $(cat x) >> ended'`;
  await sh(`skein submit --name '$(a)' --on bob --stdout x ${hooks} -- echo hi`);
  await expect.poll(() => bodies, { timeout: 30_000 }).toHaveLength(2);
  expect(bodies[1]).toMatchObject({ job: { name: '$(a)', state: 'succeeded' } });
  expect(await sh('cat ended')).toBe('$(a) succeeded hi');
});

it('posts what Slack, Discord and ntfy show, and a refusal stays visible in the job', async () => {
  const shown: unknown[] = [];
  const server = createServer(
    (request, response) =>
      void json(request).then((parsed) => {
        const body = parsed as Record<string, string>;
        const template = request.headers['x-template'] === 'yes' ? String(request.headers['x-message']) : '';
        shown.push(
          body['text'],
          body['content'],
          template.replace(/\{\{\.(\w+)\}\}/, (_, key: string) => body[key] ?? ''),
        );
        response.writeHead(404).end();
      }),
  );
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  onTestFinished(() => void server.close());
  const { sh } = await folder();
  const job = await sh(
    `skein submit --name nightly --webhook http://127.0.0.1:${(server.address() as AddressInfo).port}/ -- true`,
  );
  await expect.poll(() => sh(`skein show ${job}`), { timeout: 30_000 }).toContain('not delivered: HTTP 404');
  expect(shown).toEqual(Array(3).fill(expect.stringMatching(/^nightly: /)));
  await machine().stop();
  await machine().start();
  expect(await sh(`eventually skein show ${job}`)).toContain('HTTP 404');
});

it('serves metrics only with the token, in a form that promtool accepts', { timeout: 180_000 }, async ({ skip }) => {
  const { sh } = await folder();
  const url = `${new URL(machine().address).origin}/metrics`;
  expect((await fetch(url)).status).toBe(401);
  const text = await sh(
    `skein serve echo -- cat >&2 & trap "kill $!" EXIT; until echo x | skein call echo >&2; do sleep 0.2; done
    skein mail send ada notes hello >&2; skein queue put work x >&2; skein topic pub news x >&2; curl -sf -H "Authorization: Bearer $(cat $SKEIN_HOME/api-token)" ${url} | tee metrics`,
  );
  expect(text).toMatch(/^skein_machine_up\{machine="bob",id="\w+"\} 1$/m);
  expect(text).toContain('skein_queue_messages{queue="work",state="ready"} 1');
  expect(text).toMatch(/^skein_service_calls_done_total\{service="echo",machine="ada",.*\} 1$/m);
  expect(text).toContain('skein_topic_posts_total{topic="news"} 1');
  expect(text).toContain('skein_mailbox_messages{box="notes"} 1');
  await sh(`${unpackedTool('promtool', 'prometheus') ?? skip('promtool is not installed')} check metrics < metrics`);
});
