/**
 * Process trees on Windows. A job object contains a program and everything it starts, detached or not, and Windows kills them all
 * when the process that created the job dies. Jobs are named after the mark of their tree, so that other processes of Skein can end them.
 */
import { spawnSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { descendantsOf } from './processes.ts';
import { win32, withHandle, type Win32 } from './win32.ts';

/** The exit code of killed processes. Windows has no signals; this is what a POSIX shell reports for SIGKILL. */
export const killedExitCode = 137;

const JOB_OBJECT_QUERY_AND_TERMINATE = 0x4 | 0x8;
const JOB_OBJECT_LIMIT_AFFINITY = 0x10;
const JOB_OBJECT_LIMIT_KILL_ON_JOB_CLOSE = 0x2000;
/** PROCESS_TERMINATE, PROCESS_SET_QUOTA, PROCESS_SET_INFORMATION and PROCESS_QUERY_LIMITED_INFORMATION */
const assignAccess = 0x1 | 0x100 | 0x200 | 0x1000;
const ERROR_ACCESS_DENIED = 5;
/** JOBOBJECT_EXTENDED_LIMIT_INFORMATION */
const limits = { kind: 9, bytes: 144, flags: 16, affinity: 48 };
/** JOBOBJECT_BASIC_PROCESS_ID_LIST */
const pidList = { kind: 3, count: 4, first: 8, pidsMax: 4_096 };
/** JOBOBJECT_BASIC_AND_IO_ACCOUNTING_INFORMATION. Its times count in units of 100 nanoseconds. */
const accounting = { kind: 8, bytes: 96, userTime: 0, kernelTime: 8, writtenBytes: 80, unitsPerMs: 10_000 };
const adoptionRoundsMax = 10;

// Load the bindings now, to avoid a delay between spawning a process and assigning it to a job object.
win32();

interface Tree {
  readonly pid: number;
  readonly mark: string;
}

/** Global, because node and command line may run in different logon sessions. Hashed, because other users can list these names. */
const jobName = (mark: string): string => `Global\\skein-${createHash('sha256').update(mark).digest('hex')}`;

/**
 * Puts a process that has just been spawned into a new job, bound to `processors` unless that is empty. Returns the function that
 * closes the job, which kills whatever is still in it. Does nothing on other systems, and where koffi is missing.
 */
export function containTree({ pid, mark }: Tree, processors: readonly number[] = []): () => void {
  const api = win32();
  const job = api?.CreateJobObjectW(null, jobName(mark)) ?? 0;
  if (api === null || job === 0) return () => undefined;
  const affinity = processors.reduce((mask, processor) => mask | (1n << BigInt(processor)), 0n);
  const info = Buffer.alloc(limits.bytes);
  const flags = JOB_OBJECT_LIMIT_KILL_ON_JOB_CLOSE | (affinity === 0n ? 0 : JOB_OBJECT_LIMIT_AFFINITY);
  info.writeUInt32LE(flags, limits.flags);
  info.writeBigUInt64LE(affinity, limits.affinity);
  api.SetInformationJobObject(job, limits.kind, info, info.length);
  const add = (member: number): boolean => assign(api, job, member, affinity);
  add(pid);
  // Node cannot spawn a process suspended, so on a busy machine it may have had children before it was in the job.
  for (let round = 0; round < adoptionRoundsMax; round++) if (descendantsOf(api, pid).filter(add).length === 0) break;
  // Killing an empty job succeeds, so `killTree` would never fall back to `taskkill` for a process that could not be assigned.
  if (membersOf(api, job).length === 0) {
    api.CloseHandle(job);
    return () => undefined;
  }
  let isClosed = false;
  return () => {
    if (!isClosed) api.CloseHandle(job);
    isClosed = true;
  };
}

/** Assigns a process to a job. Returns whether it was newly added. */
function assign(api: Win32, job: number, pid: number, affinity: bigint): boolean {
  const isNew = withHandle(api, api.OpenProcess(assignAccess, 0, pid), (process) => {
    const isMember = Buffer.alloc(4);
    api.IsProcessInJob(process, job, isMember);
    if (isMember.readUInt32LE() !== 0) return false;
    // Wine accepts the affinity limit of a job but does not apply it.
    if (affinity !== 0n) api.SetProcessAffinityMask(process, affinity);
    return api.AssignProcessToJobObject(job, process) !== 0;
  });
  return isNew === true;
}

function withJob<Value>(mark: string, work: (api: Win32, job: number) => Value): Value | null {
  const api = win32();
  if (api === null) return null;
  return withHandle(api, api.OpenJobObjectW(JOB_OBJECT_QUERY_AND_TERMINATE, 0, jobName(mark)), (job) => work(api, job));
}

/** The processes in the job of a tree; none if there is no such job. */
export const jobMembers = (mark: string): readonly number[] => withJob(mark, membersOf) ?? [];

function membersOf(api: Win32, job: number): readonly number[] {
  const list = Buffer.alloc(pidList.first + 8 * pidList.pidsMax);
  api.QueryInformationJobObject(job, pidList.kind, list, list.length, null);
  return Array.from({ length: list.readUInt32LE(pidList.count) }, (_, at) => list.readUInt32LE(pidList.first + 8 * at));
}

/** What the processes in the job of a tree have done so far. */
export function jobActivity(mark: string): { readonly cpuMs: number; readonly writtenBytes: number } {
  const info = Buffer.alloc(accounting.bytes);
  withJob(mark, (api, job) => api.QueryInformationJobObject(job, accounting.kind, info, info.length, null));
  const field = (offset: number): number => Number(info.readBigUInt64LE(offset));
  return {
    cpuMs: (field(accounting.userTime) + field(accounting.kernelTime)) / accounting.unitsPerMs,
    writtenBytes: field(accounting.writtenBytes),
  };
}

/** Also true for a job that this process may not open, such as that of an elevated command line: it exists until its tree is gone. */
export function isJobRunning(mark: string): boolean {
  const members = withJob(mark, membersOf);
  return members === null ? win32()?.GetLastError() === ERROR_ACCESS_DENIED : members.length > 0;
}

/** Kills the processes in the job of a tree. False if there is no such job. */
export const killJob = (mark: string): boolean =>
  withJob(mark, (api, job) => api.TerminateJobObject(job, killedExitCode) !== 0) === true;

/** Kills a process tree. If it has no job, as when a released CLI version started it, `taskkill` follows the parent ids. */
export function killTree({ pid, mark }: Tree): void {
  if (killJob(mark)) return;
  spawnSync('taskkill', ['/T', '/F', '/PID', String(pid)], { stdio: 'ignore', windowsHide: true });
}
