import { stat } from 'node:fs/promises';
import { resolve } from 'node:path';
import type { Submission } from '../../../../shared/contract/submission.ts';
import type { EachOptions } from '../../../../shared/contract/each-options.ts';

type Flags = EachOptions & Readonly<Record<string, unknown>>;

/** The file of `--each-line` or `--each-row`, for the node to read later. Undefined for a pipe, which only this process can read. */
export async function listReference(flags: Flags, cwd: string): Promise<Submission['list']> {
  const { eachLine, eachRow, eachFile, eachMessage, eachMachine, array, encoding } = flags;
  const source = eachLine ?? eachRow;
  const kinds = [eachLine, eachRow, eachFile, eachMessage, eachMachine, array].filter((flag) => flag !== undefined);
  if (source === undefined || kinds.length > 1 || (await isPipe(source, cwd))) return undefined;
  return {
    type: eachLine === undefined ? 'rows' : 'lines',
    path: resolve(cwd, source),
    ...(flags.null === true && { null: true }),
    ...(encoding === undefined ? {} : { encoding }),
    ...(flags['header'] === false ? { header: false } : {}),
  };
}

export const isPipe = async (source: string, cwd: string): Promise<boolean> =>
  /^(-$|\/dev\/(fd|std)|\/proc\/)/.test(source) ||
  (await stat(resolve(cwd, source)).catch(() => null))?.isFile() === false;
