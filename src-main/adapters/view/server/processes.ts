/**
 * What the server knows about the processes that ask it. It reads only `/proc/PID/status` synchronously: `stat`, `environ` and
 * `cmdline` take locks that a process may hold while it waits for this server, as during `execve`.
 */
import { readFile } from 'node:fs/promises';
import { readKernelFile } from '../../../os/kernel-files.ts';

export interface ProcessStatus {
  readonly pid: number;
  readonly parent: number;
  readonly session: number;
}

const statusField = (status: string, name: string): string =>
  new RegExp(`^${name}:\t([^\t\n]*)`, 'm').exec(status)?.[1] ?? '';

const statusText = (thread: number): string => readKernelFile(`/proc/${thread}/status`);

/** The status of a thread's process, with the ids of the server's PID namespace. Null if it is gone. */
export function readStatus(thread: number): ProcessStatus | null {
  const status = statusText(thread);
  if (status === '') return null;
  const numberOf = (name: string): number => Number(statusField(status, name));
  return { pid: numberOf('Tgid'), parent: numberOf('PPid'), session: numberOf('NSsid') };
}

/** Threads can have names of their own, so this takes that of the process. */
export const programName = (thread: number): string =>
  Buffer.from(statusField(statusText(readStatus(thread)?.pid ?? 0), 'Name'), 'latin1').toString();

const sigkillBit = 1n << 8n;

/** The kernel turns every signal that ends a process without a core dump into a SIGKILL for each of its threads. */
export function isDying(thread: number): boolean {
  const pending = statusField(statusText(thread), 'SigPnd');
  return pending === '' || (BigInt(`0x${pending}`) & sigkillBit) !== 0n;
}

/** Empty if the process is gone or does not show it. */
export const readEnvironment = (pid: number): Promise<string> =>
  readFile(`/proc/${pid}/environ`, 'latin1').catch(() => '');
