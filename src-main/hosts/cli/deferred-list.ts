import { stat } from 'node:fs/promises';
import { resolve } from 'node:path';
import type { Submission } from '../../../shared/contract/tasks.ts';
import type { EachOptions } from '../../../shared/contract/each-options.ts';

type Flags = EachOptions & Readonly<Record<string, unknown>>;

/**
 * For a job that depends on another, returns a reference to its `--each-line` or `--each-row` list for the node to read
 * later: the earlier job may create the file, and only the node knows the name it was delivered under. Returns
 * undefined for other jobs and for pipes, which only this process can read.
 */
export async function deferredList(flags: Flags, cwd: string): Promise<Submission['list']> {
  const { eachLine, eachRow, eachFile, eachMessage, eachMachine, array, encoding } = flags;
  const source = eachLine ?? eachRow;
  const kinds = [eachLine, eachRow, eachFile, eachMessage, eachMachine, array].filter((flag) => flag !== undefined);
  const hasDependencies = (flags['after'] ?? flags['gather']) !== undefined;
  if (!hasDependencies || source === undefined || kinds.length > 1 || /^(-$|\/dev\/|\/proc\/)/.test(source))
    return undefined;
  const path = resolve(cwd, source);
  if ((await stat(path).catch(() => null))?.isFile() === false) return undefined;
  return {
    type: eachLine === undefined ? 'rows' : 'lines',
    path,
    ...(encoding === undefined ? {} : { encoding }),
    ...(flags['header'] === false ? { header: false } : {}),
  };
}
