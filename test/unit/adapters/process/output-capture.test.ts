import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { expect, it, onTestFinished } from 'vitest';
import { OutputCapture } from '../../../../src-main/adapters/process/output-capture.ts';
import type { StartProcessCommand } from '../../../../src-main/adapters/process/spawn-messages.ts';

it('output capture ends once the last bytes are on disk, even if a reader lags behind', async () => {
  const folder = await mkdtemp(join(tmpdir(), 'skein-output-'));
  onTestFinished(() => rm(folder, { recursive: true, force: true }));
  const paths = { stdoutPath: join(folder, 'out'), stderrPath: join(folder, 'err') };
  const pipe = new Readable({ read: () => undefined });
  pipe.push(Buffer.alloc(1_000));
  pipe.push(null);
  const output = new OutputCapture(
    [pipe, Readable.from([])],
    {
      ...paths,
      outputBytesMax: 80,
      isFollowed: true,
    } as StartProcessCommand,
    () => undefined,
  );
  expect(await output.finish()).toEqual({ dropped: { stdout: 0, stderr: 0 }, isSilent: false });
});
