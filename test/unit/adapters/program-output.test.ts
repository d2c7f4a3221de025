import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { expect, it, onTestFinished } from 'vitest';
import { ProgramOutput } from '../../../src-main/adapters/process/program-output.ts';
import type { StartOrder } from '../../../src-main/adapters/process/spawn-messages.ts';

it('output ends when its last bytes are on the disk, though their reader is behind', async () => {
  const folder = await mkdtemp(join(tmpdir(), 'skein-output-'));
  onTestFinished(() => rm(folder, { recursive: true, force: true }));
  const paths = { stdoutPath: join(folder, 'out'), stderrPath: join(folder, 'err') };
  const pipe = new Readable({ read: () => undefined });
  pipe.push(Buffer.alloc(1_000));
  pipe.push(null);
  const output = new ProgramOutput([pipe, Readable.from([])], {
    ...paths,
    outputBytesMax: 80,
    isFollowed: true,
  } as StartOrder);
  expect(await output.end()).toEqual({ dropped: { stdout: 0, stderr: 0 }, isSilent: false });
});
