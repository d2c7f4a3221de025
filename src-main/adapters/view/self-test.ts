import { mkdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { toFailure, unwrapResult, type Result } from '../../../shared/domain/failure.ts';
import { msg } from '../../../shared/language/msg.ts';
import { makeTemporaryFolder, removeTree } from '../../os/own-folders.ts';
import type { FileView, ViewFlaw, ViewRequest } from '../../ports/file-view.ts';
import type { RunTool } from '../../ports/helper-process.ts';
import { emptySource } from '../../ports/view-source.ts';

type OpenView = (request: ViewRequest) => Promise<Result<FileView>>;

const copyScript = 'exec < "$0/given" > "$0/copy" && read -r line && echo "$line"';

/** Lets a process copy a file in a view. A mount alone proves little: a security policy or a hidden /proc can still refuse that. */
export async function runSelfTest(open: OpenView, runTool: RunTool): Promise<ViewFlaw | null> {
  let folder: string | undefined;
  try {
    folder = await makeTemporaryFolder('view');
    return await copyInView(folder, open, runTool);
  } catch (error) {
    return { reason: msg('fuse.testFailed', { detail: toFailure(error).message }), isAbsent: false };
  } finally {
    if (folder !== undefined) await removeTree(folder);
  }
}

async function copyInView(folder: string, open: OpenView, runTool: RunTool): Promise<ViewFlaw | null> {
  const backing = join(folder, 'backing');
  const scratch = join(folder, 'scratch');
  await Promise.all([mkdir(backing), mkdir(scratch)]);
  await writeFile(join(backing, 'given'), 'skein\n');
  const view = unwrapResult(await open({ source: emptySource, backing, scratch }));
  try {
    const outcome = await runTool(['/bin/sh', '-c', copyScript, view.path], { env: view.env });
    if (outcome.type === 'timed-out') return { reason: msg('fuse.testUnfinished'), isAbsent: false };
    unwrapResult(await view.close());
    if (outcome.type === 'succeeded' && (await readFile(join(backing, 'copy'), 'utf8')) === 'skein\n') return null;
    const detail = outcome.type === 'failed' ? outcome.detail : copyScript;
    return { reason: msg('fuse.testFailed', { detail }), isAbsent: true };
  } finally {
    await view.discard();
  }
}
