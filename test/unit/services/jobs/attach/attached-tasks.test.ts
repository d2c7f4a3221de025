import { describe, expect, it } from 'vitest';
import type { NodeId } from '../../../../../shared/domain/ids.ts';
import { messages } from '../../../../../src-main/formats/requests.ts';
import type { LocalSockets } from '../../../../../src-main/ports/local-sockets.ts';
import type { AttemptWork } from '../../../../../src-main/services/common/attempt-work.ts';
import { attemptFolderName } from '../../../../../src-main/services/files/task-folders/attempt-folder.ts';
import { AttachedTasks, attachService } from '../../../../../src-main/services/jobs/attach/attached-tasks.ts';
import { ResumableStream } from '../../../../../src-main/services/jobs/attach/resumable-stream.ts';
import { ManualClock } from '../../fakes.ts';
import { StreamSwitch } from '../../paired-streams.ts';

const submitter = 'ada' as NodeId;
const worker = 'bob' as NodeId;

describe.each(['pipe', 'terminal'])('a task with a %s whose last output is not acknowledged', (interactive) => {
  async function endsWithoutConnection(hasClientLeft: boolean): Promise<boolean> {
    const clock = new ManualClock();
    const network = new StreamSwitch();
    const work = { key: { job: 1, index: 0, attempt: 1 }, submitter, spec: { interactive } } as AttemptWork;
    const { stream } = new AttachedTasks(network.bulkConnectionsOf(worker), {} as LocalSockets, clock).add(work, null);
    void stream.chunks[Symbol.asyncIterator]().next();

    const client = new ResumableStream(clock);
    const connection = await network.bulkConnectionsOf(submitter).open(worker, attachService, client.closed);
    const request = { attempt: attemptFolderName(work.key), channel: 'stdio', client: crypto.randomUUID() };
    await connection.write(Buffer.from(JSON.stringify(request).padEnd(messages.attach.bytesMax)));
    await connection.read(new Uint8Array(1));
    void client.carryOver(connection);
    if (hasClientLeft) await client.closeWrite();

    let hasEnded = false;
    void stream.closeWrite().then(() => (hasEnded = true));
    connection.close();
    await clock.advance(60_000);
    return hasEnded;
  }

  it('ends if its client has left', async () => expect(await endsWithoutConnection(true)).toBe(true));

  it('waits for a client that may connect again', async () => expect(await endsWithoutConnection(false)).toBe(false));
});
