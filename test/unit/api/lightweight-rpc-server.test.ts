import { describe, expect, it } from 'vitest';
import { english } from '../../../shared/language/message.ts';
import { Caller, openCallsMax } from '../../../src-main/api/caller.ts';
import { LightweightRpcServer } from '../../../src-main/api/lightweight-rpc-server.ts';
import type { BoundProcedure } from '../../../src-main/api/procedure-table.ts';
import { createProcedureTable } from '../../../src-main/api/procedure-table.ts';
import { RpcLink, type RpcTransport, type RpcLinkOptions } from '../../../src-main/hosts/cli/connection/rpc-link.ts';
import { createSkeinClient, failureOf, type SkeinClient } from '../../../shared/contract/client.ts';
import { contract } from '../../../shared/contract/contract.ts';
import { FailureError, ok } from '../../../shared/domain/failure.ts';
import { fakeServices } from './fake-services.ts';

interface TestConnection {
  readonly client: SkeinClient;
  readonly link: RpcLink;
  readonly server: LightweightRpcServer;
  readonly asked: string[];
  readonly answered: string[];
  readonly defects: string[];
  close(): void;
}

/** An in-memory connection that passes messages directly between client and server. */
function connectTo(table: ReadonlyMap<string, BoundProcedure>, options?: RpcLinkOptions): TestConnection {
  const asked: string[] = [];
  const answered: string[] = [];
  const defects: string[] = [];
  let toClient: (message: string) => void = () => undefined;
  let closed: () => void = () => undefined;
  const server = new LightweightRpcServer({
    table,
    caller: new Caller(),
    log: { error: (message) => void defects.push(message) },
    send: (message) => {
      answered.push(message);
      toClient(message);
      return Promise.resolve();
    },
  });
  const line: RpcTransport = {
    send: (message) => {
      asked.push(message);
      expect(server.receive(message)).toBe(true);
    },
    onMessage: (handler) => (toClient = handler),
    onClose: (handler) => (closed = handler),
  };
  const link = new RpcLink(line, options);
  return { client: createSkeinClient(link), link, server, asked, answered, defects, close: () => closed() };
}

const plain = (call: BoundProcedure['call'], check: BoundProcedure['check'] = ok): BoundProcedure => ({ call, check });
const ask = (line: TestConnection, name: string, input?: unknown, signal?: AbortSignal): Promise<unknown> =>
  line.link.call(name.split('.'), input, { signal });

describe('the call table', () => {
  it('has every procedure of the contract', () => {
    const names = Object.entries(contract).flatMap(([area, procedures]) =>
      Object.keys(procedures).map((name) => `${area}.${name}`),
    );
    expect([...createProcedureTable(fakeServices()).keys()].sort()).toEqual(names.sort());
  });

  it('rejects input that fails its schema and names the field', async () => {
    const line = connectTo(createProcedureTable(fakeServices()));
    const failure = failureOf(await ask(line, 'locks.forceRelease', { name: '', token: 1 }).catch((error) => error));
    expect(failure.code).toBe('bad-input');
    expect(english(failure.message)).toContain('name');
    expect(english(failure.message)).toContain('reason');
  });
});

describe('the lightweight RPC connection', () => {
  it('batches the calls of one event loop turn into one message, and their responses into another', async () => {
    const line = connectTo(new Map([['math.double', plain((input) => Promise.resolve(2 * (input as number)))]]));
    const answers = await Promise.all([1, 2, 3].map((number) => ask(line, 'math.double', number)));
    expect(answers).toEqual([2, 4, 6]);
    expect(line.asked).toHaveLength(1);
    expect(line.answered).toHaveLength(1);
  });

  it('passes a Failure on unchanged and hides the details of an internal error', async () => {
    const failure = { code: 'not-found', message: 'there is no such thing', hint: 'Look again.' } as const;
    const line = connectTo(
      new Map([
        ['a.fails', plain(() => Promise.reject(new FailureError(failure)))],
        ['a.breaks', plain(() => Promise.reject(new Error('secret detail')))],
      ]),
    );
    expect(failureOf(await ask(line, 'a.fails').catch((error) => error))).toEqual(failure);
    const internal = failureOf(await ask(line, 'a.breaks').catch((error) => error));
    expect(internal.code).toBe('internal');
    expect(JSON.stringify(internal)).not.toContain('secret');
    expect(line.defects).toHaveLength(1);
  });

  it('streams frames, and ends a subscription only after its resources are released', async () => {
    let givenBack = false;
    const line = connectTo(
      new Map([
        [
          'a.watch',
          plain(async function* (_input, { signal }) {
            yield 'first';
            yield 'second';
            await new Promise<void>((resolve) => signal.addEventListener('abort', () => resolve()));
            await Promise.resolve();
            givenBack = true;
          }),
        ],
      ]),
    );
    const frames = (await ask(line, 'a.watch')) as AsyncGenerator<string>;
    expect((await frames.next()).value).toBe('first');
    expect((await frames.next()).value).toBe('second');
    await frames.return(undefined);
    expect(givenBack).toBe(true);
    expect(await frames.next()).toEqual({ done: true, value: undefined });
  });

  it('ends an unread subscription after delivering the frames already received', async () => {
    const ended = Promise.withResolvers<void>();
    const endless = plain(async function* (_input, { signal }) {
      for (let frame = 1; !signal.aborted; frame++) yield frame;
      ended.resolve();
    });
    const line = connectTo(new Map([['a.watch', endless]]), { framesMax: 3 });
    const frames = (await ask(line, 'a.watch')) as AsyncGenerator<number>;
    await ended.promise;
    const read: number[] = [];
    const reading = (async () => {
      for await (const frame of frames) read.push(frame);
    })();
    expect(failureOf(await reading.catch((error: unknown) => error)).code).toBe('limit-reached');
    expect(read).toEqual([1, 2, 3, 4]);
  });

  it('cancels a call whose signal aborts', async () => {
    let aborted = false;
    const waits = plain(
      (_input, { signal }) =>
        new Promise((_resolve, reject) => {
          signal.addEventListener('abort', () => {
            aborted = true;
            reject(new Error('given up'));
          });
        }),
    );
    const line = connectTo(new Map([['a.waits', waits]]));
    const leaving = new AbortController();
    const asked = ask(line, 'a.waits', null, leaving.signal);
    await Promise.resolve();
    leaving.abort();
    await expect(asked).rejects.toThrow();
    await expect.poll(() => aborted).toBe(true);
  });

  it('fails pending and later calls once it is closed', async () => {
    const line = connectTo(new Map([['a.waits', plain(() => new Promise(() => undefined))]]));
    const asked = ask(line, 'a.waits');
    line.close();
    await expect(asked).rejects.toThrow('closed');
    await expect(ask(line, 'a.waits')).rejects.toThrow('closed');
  });

  it('limits the open calls per connection', async () => {
    const line = connectTo(new Map([['a.waits', plain(() => new Promise(() => undefined))]]));
    for (let call = 0; call < openCallsMax; call++) void ask(line, 'a.waits').catch(() => undefined);
    expect(failureOf(await ask(line, 'a.waits').catch((error) => error)).code).toBe('limit-reached');
    line.close();
  });

  it('answers a short call on a connection that is full of waiting ones', async () => {
    const waits = { ...plain(() => new Promise(() => undefined)), waits: () => true };
    const line = connectTo(
      new Map([
        ['a.waits', waits],
        ['a.short', plain(async () => 'done')],
      ]),
    );
    for (let call = 0; call < openCallsMax; call++) void ask(line, 'a.waits').catch(() => undefined);
    expect(failureOf(await ask(line, 'a.waits').catch((error) => error)).code).toBe('limit-reached');
    expect(await ask(line, 'a.short')).toBe('done');
    line.close();
  });

  it('answers an unknown procedure with a failure', async () => {
    const failure = failureOf(await ask(connectTo(new Map()), 'a.b').catch((error) => error));
    expect(english(failure)).toMatchObject({ code: 'not-found', message: 'there is no procedure a.b' });
  });

  it('rejects messages that are not a list of calls', () => {
    const { server } = connectTo(new Map([['a.b', plain(() => Promise.resolve(1))]]));
    for (const message of ['', '{}', '[1]', '[["x"]]', '[[1,2]]', '[[1.5,"a.b"]]', 'null'])
      expect(server.receive(message)).toBe(false);
  });
});
