/** Queries Windows about processes. Without koffi, and on other systems, these functions return empty results. */
import { win32, withHandle, type Win32 } from './win32.ts';

const PROCESS_QUERY_LIMITED_INFORMATION = 0x1000;
const TH32CS_SNAPPROCESS = 2;
/** PROCESSENTRY32W */
const processEntry = { bytes: 568, pid: 8, parent: 32 };
/** PROCESS_MEMORY_COUNTERS */
const memoryCounters = { bytes: 72, workingSet: 16, committed: 56 };

function query<Value>(pid: number, read: (api: Win32, process: number) => Value): Value | null {
  const api = win32();
  if (api === null) return null;
  return withHandle(api, api.OpenProcess(PROCESS_QUERY_LIMITED_INFORMATION, 0, pid), (process) => read(api, process));
}

/**
 * Returns when a process was created, which distinguishes it from a later one with the same id. Null if there is no
 * such process.
 */
export const creationTime = (pid: number): bigint | null =>
  query(pid, (api, process) => {
    const created = Buffer.alloc(8);
    const unused = Buffer.alloc(8);
    return api.GetProcessTimes(process, created, unused, unused, unused) === 0 ? null : created.readBigUInt64LE();
  });

/** The private memory that a process has committed ("Commit size" in Task Manager), and about how much of it is in use. */
export const processMemory = (pid: number): { readonly bytes: number; readonly residentBytes: number } =>
  query(pid, (api, process) => {
    const counters = Buffer.alloc(memoryCounters.bytes);
    api.K32GetProcessMemoryInfo(process, counters, counters.length);
    const bytes = Number(counters.readBigUInt64LE(memoryCounters.committed));
    return { bytes, residentBytes: Math.min(bytes, Number(counters.readBigUInt64LE(memoryCounters.workingSet))) };
  }) ?? { bytes: 0, residentBytes: 0 };

/** The processors of its processor group that this process may use. */
export function usableProcessors(): readonly number[] {
  const api = win32();
  const mask = Buffer.alloc(8);
  api?.GetProcessAffinityMask(api.GetCurrentProcess(), mask, Buffer.alloc(8));
  return Array.from({ length: 64 }, (_, bit) => bit).filter((bit) => (mask.readBigUInt64LE() >> BigInt(bit)) & 1n);
}

/** The running descendants of a process, parents first. */
export function descendantsOf(api: Win32, root: number): readonly number[] {
  const children = childrenByParent(api);
  const found = new Set([root]);
  for (const parent of found) {
    const since = creationTime(parent);
    // A process keeps the id of a parent that has ended, and that id may have been reused since.
    for (const child of children.get(parent) ?? [])
      if (since !== null && (creationTime(child) ?? -1n) >= since) found.add(child);
  }
  return [...found].slice(1);
}

function childrenByParent(api: Win32): ReadonlyMap<number, readonly number[]> {
  const children = new Map<number, number[]>();
  const entry = Buffer.alloc(processEntry.bytes);
  entry.writeUInt32LE(entry.length);
  withHandle(api, api.CreateToolhelp32Snapshot(TH32CS_SNAPPROCESS, 0), (snapshot) => {
    for (let more = api.Process32FirstW(snapshot, entry); more !== 0; more = api.Process32NextW(snapshot, entry)) {
      const parent = entry.readUInt32LE(processEntry.parent);
      children.set(parent, [...(children.get(parent) ?? []), entry.readUInt32LE(processEntry.pid)]);
    }
  });
  return children;
}
