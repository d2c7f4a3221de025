import { mkdirSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { statfs } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { LocalSwarm } from '../swarm/local-swarm.ts';
import { NodeProcess } from '../swarm/node-process.ts';
import { findSystemTool } from '../tools/system-tools.ts';
import { runCommand } from './isolation.ts';
import type { ChaosOptions } from './options.ts';
import type { ChaosRecorder } from './chaos-recorder.ts';
import type { VirtualNetwork } from './virtual-network.ts';

const names = ['one', 'two', 'three', 'four', 'five'];
/**
 * Enough for the log and snapshots, provided that task leftovers are cleaned up in time, and small enough to fill
 * quickly.
 */
const diskMegabytes = 64;
/** Debian's multiarch folder name for the two supported CPU architectures. */
const architecture = process.arch === 'arm64' ? 'aarch64-linux-gnu' : 'x86_64-linux-gnu';
const libraries = {
  disk: ['/usr/lib/fiu/fiu_run_preload.so', '/usr/lib/fiu/fiu_posix_preload.so'],
  clock: `/usr/lib/${architecture}/faketime/libfaketimeMT.so.1`,
};

interface Disturbance {
  readonly from: number;
  to: number;
}

/** One machine in a chaos run: its node process, the faults injected into it, and whether it should be running. */
export class ChaosMachine {
  readonly index: number;
  readonly node: NodeProcess;
  /** Path of the log file, which is shared by all restarts of the process. */
  readonly log: string;
  readonly #clockFile: string;
  readonly #fiuPrefix: string;
  readonly #recorder: ChaosRecorder;
  /**
   * Periods in which the process may have missed a lease expiry without knowing, because it was suspended or its clock
   * jumped.
   */
  readonly #disturbances: Disturbance[] = [];
  #shouldRun = true;
  #stopped = false;
  /**
   * Disk errors were injected into the current process. It may exit by itself, and only a restart gives it a healthy
   * disk.
   */
  diskFailed = false;
  /** The disk was filled under the current process. It may exit by itself, or recover once there is space. */
  diskFilled = false;
  isDiskFull = false;
  /** Whether any of its processes had disk errors injected, which may have cost it its vote. */
  hadFailingSyncs = false;

  constructor(options: {
    index: number;
    node: NodeProcess;
    clockFile: string;
    fiuPrefix: string;
    log: string;
    recorder: ChaosRecorder;
  }) {
    this.index = options.index;
    this.node = options.node;
    this.log = options.log;
    this.#clockFile = options.clockFile;
    this.#fiuPrefix = options.fiuPrefix;
    this.#recorder = options.recorder;
  }

  get name(): string {
    return this.node.name;
  }

  /** Whether the process is ready for calls and not suspended. */
  get awake(): boolean {
    return this.node.callable && !this.#stopped;
  }

  /** Whether process `pid` has gone, or may have had stale state at any time since `from`. */
  disturbedSince(from: number, pid: number): boolean {
    return !this.node.callable || this.node.pid !== pid || this.#disturbances.some(({ to }) => to >= from);
  }

  disturb(): () => void {
    const disturbance: Disturbance = { from: this.#recorder.now, to: Number.POSITIVE_INFINITY };
    this.#disturbances.push(disturbance);
    return () => {
      disturbance.to = this.#recorder.now;
    };
  }

  async kill(): Promise<void> {
    this.#shouldRun = false;
    this.#stopped = false;
    await this.node.kill();
  }

  /** Lets the supervisor restart the process. */
  revive(): void {
    this.#shouldRun = true;
  }

  /** Suspends or resumes the process. */
  freeze(frozen: boolean): void {
    if (!this.node.running) return;
    this.#stopped = frozen;
    this.node.freeze(frozen);
  }

  setClock(offsetSeconds: number): void {
    writeFileSync(this.#clockFile, `${offsetSeconds >= 0 ? '+' : ''}${offsetSeconds}\n`);
  }

  /** Makes half of the process's fsync calls fail until it is restarted. */
  failSyncs(): void {
    this.diskFailed = true;
    this.hadFailingSyncs = true;
    const command = 'enable_random name=posix/io/sync/*,probability=0.5,failinfo=5';
    runCommand('fiu-ctrl', '-f', this.#fiuPrefix, '-c', command, String(this.node.pid));
  }

  async fillDisk(): Promise<void> {
    this.diskFilled = this.isDiskFull = true;
    const { bavail, bsize } = await statfs(this.node.home);
    const ballast = Buffer.alloc(1024 * 1024);
    for (let left = Number(bavail) * Number(bsize), part = 0; left > 0; left -= ballast.length, part++) {
      try {
        writeFileSync(join(this.node.home, `ballast-${part}`), ballast);
      } catch {
        // The disk is full, as intended. The last file took whatever space was left.
        return;
      }
    }
  }

  freeDisk(): void {
    this.isDiskFull = false;
    for (const name of readdirSync(this.node.home))
      if (name.startsWith('ballast-')) rmSync(join(this.node.home, name), { force: true });
  }

  /** Restarts the process whenever it should be running but is not, and records every unexpected exit. */
  async supervise(running: () => boolean): Promise<void> {
    while (running()) {
      await sleep(100);
      if (!this.#shouldRun || this.node.running) continue;
      if (this.node.unexpectedExit !== null) {
        const text = `${this.name} ended by itself with ${this.node.unexpectedExit}`;
        if (this.diskFailed || this.diskFilled) this.#recorder.log(`${text}, its disk having failed`);
        else this.#recorder.violation(text);
      }
      // The next process gets a healthy disk. Clear the flag first, or the code that heals disks would kill it during
      // start-up.
      this.diskFailed = false;
      try {
        await this.node.start();
        this.diskFilled = false;
        this.#recorder.log(`${this.name} runs again`);
      } catch (error) {
        this.#recorder.log(`${this.name} does not start: ${String(error).slice(0, 300)}`);
        await sleep(500);
      }
    }
  }
}

export interface ChaosCluster {
  readonly swarm: LocalSwarm;
  readonly all: readonly ChaosMachine[];
  /** The virtual network, or null on loopback. */
  readonly wires: VirtualNetwork | null;
}

/** Starts the swarm, giving each process its listen address and the preloaded fault injection libraries. */
export async function createChaosCluster(
  options: ChaosOptions,
  program: string,
  wires: VirtualNetwork | null,
  recorder: ChaosRecorder,
): Promise<ChaosCluster> {
  const all: ChaosMachine[] = [];
  const build = (name: string, defaultHome: string): NodeProcess => {
    const index = all.length;
    const ownDisk = wires !== null && options.faults.includes('full-disk');
    // The mount is outside the swarm's folder, which is deleted while the disk is still mounted. It disappears with the
    // run's namespaces.
    const home = ownDisk ? join(tmpdir(), `disk-${name}`) : defaultHome;
    const clockFile = `${home}.clock`;
    const fiuPrefix = `${home}.fiu`;
    const log = `${home}.log`;
    mkdirSync(home, { recursive: true });
    if (ownDisk) runCommand('mount', '-t', 'tmpfs', '-o', `size=${diskMegabytes}m`, 'tmpfs', home);
    const preload = [
      ...(options.faults.includes('disk-error') ? libraries.disk : []),
      ...(options.faults.includes('clock') ? [libraries.clock] : []),
    ];
    const node = new NodeProcess({
      name,
      home,
      flags: [
        ...(wires === null ? [] : ['--listen', wires.address(index)]),
        ...['--slots', '2', '--session-ttl-ms', String(options.sessionTtlMs), '--log-level', 'info'],
      ],
      inside: wires?.inside(index) ?? [],
      program,
      log,
      environment: {
        ...(preload.length === 0 ? {} : { LD_PRELOAD: preload.join(' ') }),
        FIU_CTRL_FIFO: fiuPrefix,
        FAKETIME_TIMESTAMP_FILE: clockFile,
        FAKETIME_DONT_FAKE_MONOTONIC: '1',
        FAKETIME_CACHE_DURATION: '1',
      },
    });
    const machine = new ChaosMachine({ index, node, clockFile, fiuPrefix, log, recorder });
    machine.setClock(0);
    all.push(machine);
    return node;
  };
  const swarm = await LocalSwarm.found({
    name: 'chaos',
    machines: names.slice(0, options.nodes),
    say: (line) => recorder.log(line),
    build,
  });
  return { swarm, all, wires };
}

/** Returns why the library for disk or clock faults cannot be used on this system, or null if it can. */
export function whyFaultLibraryUnavailable(kind: 'disk' | 'clock'): string | null {
  const [file, from] = kind === 'disk' ? [libraries.disk[0], 'fiu-utils'] : [libraries.clock, 'faketime'];
  const missing = kind === 'disk' && findSystemTool('fiu-ctrl') === null;
  try {
    if (!missing && file !== undefined) runCommand('test', '-r', file);
    else return `${from} is not installed (Debian: apt-get install ${from})`;
    return null;
  } catch {
    return `${from} is not installed (Debian: apt-get install ${from})`;
  }
}
