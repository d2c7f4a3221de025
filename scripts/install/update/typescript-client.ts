import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import type { connect } from '../../../src-main/hosts/client/main.ts';
import type { ClientKind } from './client.ts';

export const typeScriptClient: ClientKind = async (release, home) => {
  const library = (await import(pathToFileURL(join(release, 'out/client/main.js')).href)) as {
    connect: typeof connect;
  };
  const skein = await library.connect({ home });
  const closing = new AbortController();
  const { signal } = closing;

  /** A listener that fails ends the test. */
  function keepRunning(listener: () => Promise<void>): void {
    void listener().catch((error: unknown) => {
      if (!signal.aborted) throw error;
    });
  }

  return {
    put: (key, value) => skein.put(key, value),
    get: (key) => skein.get(key),
    lockToken: (name) => skein.lock(name, ({ token }) => token),
    async submit(cwd, command, output) {
      const job = await skein.submit(command, {
        cwd,
        files: '*.txt',
        outputs: [output],
        outputFolder: join(cwd, 'out'),
      });
      return job.id;
    },
    wait: async (job) => void (await skein.job(job).done()),
    runInProject: async (cwd, command) => void (await (await skein.submit(command, { cwd, project: true })).done()),
    publish: (topic, body) => skein.publish(topic, body),
    send: async (machine, box, body) => void (await skein.send(machine, box, body)),
    enqueue: async (queue, body) => void (await skein.enqueue(queue, body)),
    call: async (service, body) => (await skein.call(service, { body })).text(),
    async listen(name, heard) {
      const posts = await skein.subscribe(name, { signal });
      keepRunning(async () => {
        for await (const post of posts) heard('topic', post.type === 'post' ? post.body : `${post.count} missed`);
      });
      keepRunning(async () => {
        for await (const message of skein.receive(name, { signal })) {
          heard('mail', message.body);
          await message.confirm();
        }
      });
      keepRunning(() => skein.take(name, ({ body }) => heard('queue', body), { signal }));
      await skein.offer(name, async (request) => new Response((await request.text()).toUpperCase()), { signal });
    },
    async close() {
      closing.abort();
      await skein.close();
    },
  };
};
