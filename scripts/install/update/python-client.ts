import { spawn } from 'node:child_process';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import type { Channel, Client, ClientKind } from './client.ts';

/** A line that `python_client.py` prints. */
type Report =
  { readonly channel: Channel; readonly body: string } | { readonly answer: unknown } | { readonly error: string };

export const pythonClient: ClientKind = async (release, home) => {
  const child = spawn('python3', ['-B', join(import.meta.dirname, 'python_client.py'), home], {
    env: { ...process.env, PYTHONPATH: join(release, 'python') },
    stdio: ['pipe', 'pipe', 'inherit'],
  });
  /** Calls are answered in their order. */
  const unanswered: PromiseWithResolvers<unknown>[] = [];
  let onHeard: Parameters<Client['listen']>[1] | undefined;

  createInterface({ input: child.stdout }).on('line', (line) => {
    const report = JSON.parse(line) as Report;
    if ('channel' in report) onHeard?.(report.channel, report.body);
    else if ('answer' in report) unanswered.shift()?.resolve(report.answer);
    else unanswered.shift()?.reject(new Error(report.error));
  });
  child.on('exit', () => {
    for (const call of unanswered) call.reject(new Error('the Python client has ended'));
  });

  const forward =
    <Answer>(method: keyof Client) =>
    (...args: readonly unknown[]): Promise<Answer> => {
      const call = Promise.withResolvers<unknown>();
      unanswered.push(call);
      child.stdin.write(`${JSON.stringify([method, ...args])}\n`);
      return call.promise as Promise<Answer>;
    };

  return {
    put: forward('put'),
    get: forward('get'),
    lockToken: forward('lockToken'),
    submit: forward('submit'),
    wait: forward('wait'),
    runInProject: forward('runInProject'),
    publish: forward('publish'),
    send: forward('send'),
    enqueue: forward('enqueue'),
    call: forward('call'),
    listen(name, heard) {
      onHeard = heard;
      return forward<void>('listen')(name);
    },
    close: async () => void child.kill(),
  };
};
