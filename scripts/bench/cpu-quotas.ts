import { existsSync, mkdirSync, rmdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

const groups = '/sys/fs/cgroup';
/** The quota period is short, so that a machine is evenly slow instead of pausing long enough for its peers to notice. */
const periodUs = 20_000;

/**
 * Limits each machine to a percentage of a core with Linux cgroups (v1 or v2), as if it were a small separate computer
 * instead of sharing this one. Needs root.
 */
export class CpuQuotas {
  readonly #percent: number;
  readonly #folders: string[] = [];

  constructor(percent: number) {
    this.#percent = percent;
  }

  /** Creates a cgroup and returns the command prefix that runs a command in it. */
  inside(name: string, percent = this.#percent): readonly string[] {
    const isV1 = existsSync(join(groups, 'cpu', 'cgroup.procs'));
    const folder = join(groups, isV1 ? 'cpu' : '', `skein-bench-${process.pid}-${name}`);
    if (!isV1) writeFileSync(join(groups, 'cgroup.subtree_control'), '+cpu');
    mkdirSync(folder);
    this.#folders.push(folder);
    const quotaUs = (periodUs * percent) / 100;
    if (isV1) {
      writeFileSync(join(folder, 'cpu.cfs_period_us'), String(periodUs));
      writeFileSync(join(folder, 'cpu.cfs_quota_us'), String(quotaUs));
    } else writeFileSync(join(folder, 'cpu.max'), `${quotaUs} ${periodUs}`);
    // Other programs on this computer get what the machines leave.
    writeFileSync(join(folder, isV1 ? 'cpu.shares' : 'cpu.weight'), isV1 ? '28672' : '2800');
    return ['/bin/sh', '-c', 'echo $$ > "$0" && exec "$@"', join(folder, 'cgroup.procs')];
  }

  /** Removes the cgroups. Call it after their processes have exited. */
  remove(): void {
    for (const folder of this.#folders.splice(0)) rmdirSync(folder);
  }
}
