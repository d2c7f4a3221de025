import { fail, ok, type Result } from '../../../shared/domain/failure.ts';
import { compareText, type NodeId } from '../../../shared/domain/ids.ts';
import { membersMax } from '../machine/limits.ts';
import { baseLevel, lowestLevel } from './feature-levels.ts';

/** The Skein version that a machine reports when its session opens. */
export interface SoftwareVersion {
  /** For display, such as `0.1.0`. */
  readonly version: string;
  /** The highest feature level that this version supports. */
  readonly supports: number;
}

/** The version that a machine last reported, whether or not it is online. */
export interface MachineVersion extends SoftwareVersion {
  readonly node: NodeId;
  /** The machine's display name. */
  readonly name: string;
}

/** Assumed for a machine that reports no version, because it predates feature levels. */
const preLevelsVersion: SoftwareVersion = { version: '', supports: lowestLevel };

export interface LevelSnapshot {
  readonly level: number;
  readonly machines: readonly MachineVersion[];
}

/**
 * The swarm's current feature level, and the level that each machine supports. The level never decreases, because
 * entries written at that level stay in the log.
 */
export class LevelTable {
  readonly #machines = new Map<NodeId, MachineVersion>();
  #level = lowestLevel;

  get level(): number {
    return this.#level;
  }

  /** Whether machines of a release before the base level may still be taking part. Also true before the first snapshot has arrived. */
  get isBelowBase(): boolean {
    return this.#level < baseLevel;
  }

  /** Returns the version that the machine last reported; null if it never opened a session in this log. */
  versionOf(node: NodeId): MachineVersion | null {
    return this.#machines.get(node) ?? null;
  }

  /**
   * Records a machine's version when its session opens. When the table is full, an offline machine is evicted and must
   * report again.
   */
  record(node: NodeId, name: string, program: SoftwareVersion | undefined, isOnline: (node: NodeId) => boolean): void {
    if (!this.#machines.has(node) && this.#machines.size >= membersMax) {
      const offline = this.#sorted().find((known) => !isOnline(known.node));
      if (offline !== undefined) this.#machines.delete(offline.node);
    }
    const { version, supports } = program ?? preLevelsVersion;
    this.#machines.set(node, { node, name, version, supports });
  }

  /**
   * Raises the level; a level already reached is not an error. Fails as `precondition-failed` if an online machine does
   * not support it.
   */
  raise(level: number, online: readonly NodeId[]): Result<boolean> {
    if (level <= this.#level) return ok(false);
    const behind = online.filter((node) => (this.#machines.get(node)?.supports ?? lowestLevel) < level);
    if (behind.length > 0) {
      return fail(
        'precondition-failed',
        `level ${level} is not supported by ${behind.join(', ')}`,
        'Update those machines.',
      );
    }
    this.#level = level;
    return ok(true);
  }

  /** Sets the initial level to the founder's, before there is a log. */
  initialize(level: number): void {
    this.#level = level;
  }

  toSnapshot(): LevelSnapshot {
    return { level: this.#level, machines: this.#sorted() };
  }

  static restore({ level, machines }: LevelSnapshot): LevelTable {
    const table = new LevelTable();
    table.#level = level;
    for (const machine of machines) table.#machines.set(machine.node, machine);
    return table;
  }

  #sorted(): MachineVersion[] {
    return [...this.#machines.values()].sort((left, right) => compareText(left.node, right.node));
  }
}
