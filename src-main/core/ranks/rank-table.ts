import { compareText, type NodeId, type WallTime } from '../../../shared/domain/ids.ts';
import { membersMax } from '../machine/limits.ts';

/** An owner's role preference for a machine: coordinate whenever possible, or only if no other machine can. */
export const rankPins = ['home-base', 'never', 'none'] as const;
export type RankPin = (typeof rankPins)[number];

/** Bands are 0 to 4; a machine of which nothing is known is in the middle one. */
export const topBand = 4;
const middleBand = 2;

/** Rank distance between neighbouring bands. The middle band is the initial rank of a voter. */
export const rankPerBand = 50;

/** A machine moves by at most one band at a time, and then stays in it for at least this long. */
export const bandMoveCooldownMs = 24 * 3_600_000;

export interface RankMove {
  readonly node: NodeId;
  readonly band: number;
}

export interface RankRecord {
  readonly node: NodeId;
  /** Derived from observed uptime. */
  readonly band: number;
  /** The owner's preference, which overrides `band`. */
  readonly pin: RankPin;
  /** When the band last moved, by the proposer's clock. */
  readonly movedAt: WallTime | null;
}

/**
 * Each machine's priority as coordinator. Ranks are replicated rather than self-reported, and change slowly: a rank
 * that changed between two messages of an election could make two machines each believe they outrank the other.
 */
export class RankTable {
  readonly #records = new Map<NodeId, RankRecord>();
  #version = 0;

  /** Increases with every change to the table. */
  get version(): number {
    return this.#version;
  }

  bandOf(node: NodeId): number {
    return this.#records.get(node)?.band ?? middleBand;
  }

  pinOf(node: NodeId): RankPin {
    return this.#records.get(node)?.pin ?? 'none';
  }

  /** Returns null for a machine without a rank record. */
  rankOf(node: NodeId): number | null {
    const record = this.#records.get(node);
    if (record === undefined) return null;
    if (record.pin === 'never') return 0;
    return rankPerBand * (record.pin === 'home-base' ? topBand : record.band);
  }

  /** Whether the move is allowed at this time. */
  mayMove({ node, band }: RankMove, at: WallTime): boolean {
    const known = this.#records.get(node);
    if (!Number.isInteger(band) || band < 0 || band > topBand || !this.#canStore(node)) return false;
    const movedAt = known?.movedAt ?? null;
    const isCooldownOver = movedAt === null || Math.abs(at - movedAt) >= bandMoveCooldownMs;
    return isCooldownOver && Math.abs(band - this.bandOf(node)) === 1;
  }

  /** Applies the allowed moves and returns them. */
  move(moves: readonly RankMove[], at: WallTime): readonly RankMove[] {
    const moved: RankMove[] = [];
    for (const move of moves) {
      if (!this.mayMove(move, at)) continue;
      this.#set({ node: move.node, band: move.band, pin: this.pinOf(move.node), movedAt: at });
      moved.push(move);
    }
    return moved;
  }

  /** Returns false if the table is full. */
  pin(node: NodeId, pin: RankPin): boolean {
    if (!this.#canStore(node)) return false;
    const movedAt = this.#records.get(node)?.movedAt ?? null;
    this.#set({ node, band: this.bandOf(node), pin, movedAt });
    return true;
  }

  #canStore(node: NodeId): boolean {
    return this.#records.has(node) || this.#records.size < membersMax;
  }

  #set(record: RankRecord): void {
    this.#records.set(record.node, record);
    this.#version += 1;
  }

  toSnapshot(): readonly RankRecord[] {
    return [...this.#records.values()].sort((left, right) => compareText(left.node, right.node));
  }

  static restore(records: readonly RankRecord[]): RankTable {
    const table = new RankTable();
    for (const record of records) table.#set(record);
    return table;
  }
}

/** Returns the voters with their ranks from the log. A voter without a rank record keeps its configured rank. */
export const withLoggedRanks = <Seat extends { readonly node: NodeId; readonly rank: number }>(
  seats: readonly Seat[],
  ranks: RankTable,
): readonly Seat[] => seats.map((seat) => ({ ...seat, rank: ranks.rankOf(seat.node) ?? seat.rank }));
