import { execFile, spawnSync } from 'node:child_process';
import { freemem } from 'node:os';

const vmStat = ['/usr/bin/vm_stat', []] as const;
const pressureLevel = ['/usr/sbin/sysctl', ['-n', 'kern.memorystatus_vm_pressure_level']] as const;
const options = { encoding: 'latin1', timeout: 2_000 } as const;
const refreshMs = 200;
/** An older reading says nothing about the present. */
const staleMs = 60_000;
/** The pressure is critical once less than this share of the pageable memory is uncompressed: see `vm_pageout.c` in XNU. */
const criticalShare = 1.2 / 3.5;

interface Statistics {
  /** The free memory, and what Activity Monitor calls cached files. */
  readonly reclaimableBytes: number;
  /** How much the compressor can grow before the pressure is critical. */
  readonly headroomBytes: number;
}

/** Reads the output of vm_stat(1). Null for other text. */
export function parseVmStat(output: string): Statistics | null {
  const pageBytes = Number(/page size of (\d+) bytes/.exec(output)?.[1]);
  const bytesOf = (...names: readonly string[]): number =>
    pageBytes * names.reduce((sum, name) => sum + Number(new RegExp(`^${name}:\\s+(\\d+)`, 'm').exec(output)?.[1]), 0);
  // Speculative pages are among the file-backed ones.
  const reclaimableBytes = bytesOf('Pages free', 'File-backed pages', 'Pages purgeable');
  const uncompressedBytes = bytesOf('Pages free', 'Pages active', 'Pages inactive', 'Pages speculative');
  const pageableBytes = uncompressedBytes + bytesOf('Pages occupied by compressor');
  if (Number.isNaN(reclaimableBytes + pageableBytes)) return null;
  return { reclaimableBytes, headroomBytes: Math.max(0, uncompressedBytes - criticalShare * pageableBytes) };
}

/**
 * The kernel keeps some file cache to the last and compresses programs instead, so the cache does not show a shortage. Level 2 (warning)
 * means that about half the memory is compressed, which on a small Mac lasts for days: tasks may use what is left before level 4 (critical).
 */
export function underPressure({ reclaimableBytes, headroomBytes }: Statistics, level: number): number {
  if (level === 4) return 0;
  return level === 2 ? Math.min(reclaimableBytes, headroomBytes) : reclaimableBytes;
}

const latest = {
  statistics: { reclaimableBytes: freemem(), headroomBytes: Infinity },
  level: 1,
  askedAt: -Infinity,
  isAsking: false,
};

/** The tools may time out just when memory is short, so their last answers stand. */
function take([statistics, level]: readonly (string | undefined)[]): void {
  latest.statistics = parseVmStat(statistics ?? '') ?? latest.statistics;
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
  return Math.floor(underPressure(latest.statistics, latest.level));
}
