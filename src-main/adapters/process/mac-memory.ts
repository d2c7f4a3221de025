import { execFile, spawnSync } from 'node:child_process';
import { freemem, totalmem } from 'node:os';

const vmStat = ['/usr/bin/vm_stat', []] as const;
const pressureLevel = ['/usr/sbin/sysctl', ['-n', 'kern.memorystatus_vm_pressure_level']] as const;
const options = { encoding: 'latin1', timeout: 2_000 } as const;
const refreshMs = 200;
/** An older reading says nothing about the present. */
const staleMs = 60_000;

/** The free memory and what Activity Monitor calls cached files, from the output of vm_stat(1). Null for other text. */
export function parseVmStat(output: string): number | null {
  const [, pageBytes] = /page size of (\d+) bytes/.exec(output) ?? [];
  // Speculative pages are among the file-backed ones.
  const pages = [/Pages free:\s+(\d+)/, /File-backed pages:\s+(\d+)/, /Pages purgeable:\s+(\d+)/].map((line) =>
    Number(line.exec(output)?.[1]),
  );
  const bytes = Number(pageBytes) * pages.reduce((sum, count) => sum + count);
  return Number.isNaN(bytes) ? null : bytes;
}

/**
 * The kernel keeps some file cache to the last and compresses programs instead, so only its pressure level shows a shortage.
 * At 2 (warning), what counts as available is too little to start further heavy tasks; at 4 (critical), tasks are requeued.
 */
export function underPressure(availableBytes: number, level: number, totalBytes: number): number {
  if (level === 4) return 0;
  return level === 2 ? Math.min(availableBytes, 0.05 * totalBytes, 1.25 * 1_024 ** 3) : availableBytes;
}

const latest = { bytes: freemem(), level: 1, askedAt: -Infinity, isAsking: false };

/** The tools may time out just when memory is short, so their last answers stand. */
function take([statistics, level]: readonly (string | undefined)[]): void {
  latest.bytes = parseVmStat(statistics ?? '') ?? latest.bytes;
  latest.level = Number(level) || latest.level;
  latest.isAsking = false;
}

const run = ([file, args]: typeof vmStat | typeof pressureLevel): Promise<string> =>
  new Promise<string>((resolve) => void execFile(file, args, options, (_, stdout) => resolve(stdout))).catch(() => '');

/** Returns the latest reading, and starts the next. Only the first call after a long pause waits for one. */
export function readMacAvailable(): number {
  const ageMs = performance.now() - latest.askedAt;
  if (!latest.isAsking && ageMs >= refreshMs) {
    Object.assign(latest, { askedAt: performance.now(), isAsking: true });
    const tools = [vmStat, pressureLevel];
    if (ageMs > staleMs) take(tools.map(([file, args]) => spawnSync(file, args, options).stdout));
    else void Promise.all(tools.map(run)).then(take);
  }
  return Math.floor(underPressure(latest.bytes, latest.level, totalmem()));
}
