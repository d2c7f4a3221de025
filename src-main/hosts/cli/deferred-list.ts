import { stat } from 'node:fs/promises';
import { resolve } from 'node:path';
import type { Submission } from '../../../shared/contract/tasks.ts';
import type { EachTyped } from '../../../shared/contract/typed-each.ts';

type Flags = EachTyped & Readonly<Record<string, unknown>>;

/**
 * The list of a job that follows another, for the node to read: the other job may make it, and only the node knows under which name
 * it came back. Undefined for any other job, and for pipes, which only this process can read.
 */
export async function deferredList(flags: Flags, cwd: string): Promise<Submission['list']> {
  const { eachLine, eachRow, eachFile, eachMessage, eachMachine, array, encoding } = flags;
  const source = eachLine ?? eachRow;
  const kinds = [eachLine, eachRow, eachFile, eachMessage, eachMachine, array].filter((flag) => flag !== undefined);
  const isFollowing = (flags['after'] ?? flags['gather']) !== undefined;
  if (!isFollowing || source === undefined || kinds.length > 1 || /^(-$|\/dev\/|\/proc\/)/.test(source))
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
