import { describe, expect, it, onTestFinished } from 'vitest';
import type { Failure } from '../../../../shared/domain/failure.ts';
import type { FileOperation } from '../../../../src-main/adapters/view/kernel/requests.ts';
import { MemoryBudget } from '../../../../src-main/adapters/view/server/memory-budget.ts';
import { untilDone } from '../../../../src-main/adapters/view/server/outcomes.ts';
import { View } from '../../../../src-main/adapters/view/server/view.ts';
import { makeTemporaryFolder, removeTree } from '../../../../src-main/os/own-folders.ts';

/** A view of an empty source, without the kernel. This process counts as its task. */
async function smallView(server: MemoryBudget) {
  const folder = await makeTemporaryFolder('view');
  onTestFinished(async () => void (await removeTree(folder)));
  const failures: Failure[] = [];
  const view: View = new View(
    1,
    { backing: folder, scratch: folder, name: 'view', mark: 'PATH=' },
    {
      budget: new MemoryBudget(100_000, server),
      setTimes: () => undefined,
      callSource: (id, { method }) => queueMicrotask(() => view.receive(id, method === 'lookUp' ? null : [])),
      onFailure: (failure) => failures.push(failure),
    },
  );
  async function perform(operation: FileOperation): Promise<number> {
    let reply: Buffer | undefined;
    await untilDone(() => void (reply = view.perform({ view: 1, node: 1, unique: 2n, pid: process.pid, operation })));
    return reply?.length ? reply.readUInt32LE(0) : 0;
  }
  async function repeat(times: number, operation: (name: string) => FileOperation): Promise<void> {
    for (let count = 0; count < times; count++) await perform(operation(`name ${count}`));
  }
  return { view, failures, perform, repeat };
}

const mkdir = (name: string): FileOperation => ({ type: 'mkdir', name, mode: 0o755 });

describe.skipIf(process.platform !== 'linux')('the memory of a view', () => {
  it.each([mkdir, (name: string): FileOperation => ({ type: 'lookup', name })])(
    'is bounded: too many names fail the view (%#)',
    async (operation) => {
      const { failures, repeat } = await smallView(new MemoryBudget(Infinity));
      await expect(repeat(1_000, operation)).rejects.toThrow('EIO');
      expect(failures).toMatchObject([{ code: 'limit-reached' }]);
    },
  );

  it('is not used up by files that come and go', async () => {
    const { view, perform } = await smallView(new MemoryBudget(Infinity));
    for (let count = 0; count < 1_000; count++) {
      const node = await perform({ type: 'create', flags: 0, name: 'temporary', mode: 0o644 });
      await perform({ type: 'unlink', name: 'temporary' });
      view.forget(node, 1);
    }
    expect(await view.close()).toMatchObject({ ok: true, value: { changes: [] } });
  });

  it('counts against the server’s limit until the view ends', async () => {
    const server = new MemoryBudget(100_000);
    const first = await smallView(server);
    await first.repeat(40, mkdir);
    await expect((await smallView(server)).repeat(40, mkdir)).rejects.toThrow('EIO');
    first.view.stop({ code: 'cancelled', message: 'ended' });
    await (await smallView(server)).repeat(40, mkdir);
    expect(first.failures).toEqual([]);
  });
});
