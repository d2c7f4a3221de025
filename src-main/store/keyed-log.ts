import type * as z from 'zod/mini';
import { parseJson } from '../../shared/domain/json.ts';
import { needsCompaction } from './compaction.ts';
import type { LineLog } from './line-log.ts';

const compactionSlackBytes = 64 * 1_024;
const batchSize = 512;
const tab = 9;
/** Marks where the file ended after its last compaction. */
const compactedKey = '#';

/** JSON has no raw tabs, so the last one shows that no crash has cut the line short. */
const formatLine = (key: string, value: unknown): string => `${key}\t${JSON.stringify(value)}\t`;

function keyOf(line: Buffer): string | null {
  const end = line.indexOf(tab);
  return end > 0 && end < line.length - 1 && line.at(-1) === tab ? line.toString('latin1', 0, end) : null;
}

/**
 * A map on disk, as in Bitcask: values are appended, the last one of a key counts, and only their offsets are in memory. Keys
 * are ASCII without white space. Calls must not overlap, and throw on disk errors.
 */
export class KeyedLog {
  readonly #log: LineLog;
  #offsets = new Map<string, number>();
  #bytes = 0;
  #compactedBytes = 0;
  #isSynced = true;

  private constructor(log: LineLog) {
    this.#log = log;
  }

  static async open(log: LineLog): Promise<KeyedLog> {
    const opened = new KeyedLog(log);
    await opened.#index();
    return opened;
  }

  /** The value that was written first, without reading the rest of the file. */
  static async first(log: LineLog): Promise<unknown> {
    for await (const { line } of log.lines())
      if (line.length > 0) return parseJson(line.toString().split('\t')[1] ?? '');
    return undefined;
  }

  get size(): number {
    return this.#offsets.size;
  }

  get bytes(): number {
    return this.#bytes;
  }

  get needsCompaction(): boolean {
    return needsCompaction(this.#bytes, this.#compactedBytes, compactionSlackBytes);
  }

  has(key: string): boolean {
    return this.#offsets.has(key);
  }

  /** The keys with this prefix, in batches. */
  *keys(prefix: string): Generator<string[]> {
    const keys = [...this.#offsets.keys()].filter((key) => key.startsWith(prefix));
    for (let at = 0; at < keys.length; at += batchSize) yield keys.slice(at, at + batchSize);
  }

  /** Leaves out the keys whose values are missing or damaged. */
  async get<Value>(keys: readonly string[], schema: z.ZodMiniType<Value>): Promise<Map<string, Value>> {
    const values = new Map<string, Value>();
    for (const line of await this.#log.linesAt(keys.flatMap((key) => this.#offsets.get(key) ?? []))) {
      const [key = '', text = ''] = line.split('\t');
      const value = schema.safeParse(parseJson(text)).data;
      if (value !== undefined) values.set(key, value);
    }
    return values;
  }

  /** The values are durable only after `sync`. */
  async put(values: ReadonlyMap<string, unknown>): Promise<void> {
    if (values.size === 0) return;
    const lines = [...values].map(([key, value]) => ({ key, line: formatLine(key, value) }));
    this.#isSynced = false;
    this.#bytes = await this.#log.append(lines.map(({ line }) => line).join('\n'), false);
    for (const { key, line } of lines) {
      this.#offsets.set(key, this.#bytes);
      this.#bytes += Buffer.byteLength(line) + 1;
    }
  }

  async sync(): Promise<void> {
    if (!this.#isSynced) await this.#log.append('', true);
    this.#isSynced = true;
  }

  /** Atomically rewrites the file with only the latest values of these keys. */
  async compact(live: ReadonlySet<string>): Promise<void> {
    try {
      await this.#log.replace(this.#linesOf(live));
    } finally {
      await this.#index();
      // After a failure, as on a full disk, the next attempt also waits until the file has doubled.
      this.#compactedBytes = this.#bytes;
    }
  }

  /** Syncs the file if it can. Never rejects. */
  async close(): Promise<void> {
    await this.sync().catch(() => undefined);
    await this.#log.close();
  }

  async *#linesOf(live: ReadonlySet<string>): AsyncGenerator<string> {
    const lines: string[] = [];
    for await (const { at, line } of this.#log.lines()) {
      const key = keyOf(line);
      if (key !== null && live.has(key) && this.#offsets.get(key) === at) lines.push(`${line.toString()}\n`);
      if (lines.length === batchSize) yield lines.splice(0).join('');
    }
    yield [...lines, formatLine(compactedKey, null), '\n'].join('');
  }

  async #index(): Promise<void> {
    const offsets = new Map<string, number>();
    for await (const { at, line } of this.#log.lines()) {
      const key = keyOf(line);
      if (key !== null) offsets.set(key, at);
      this.#bytes = at + line.length;
    }
    this.#offsets = offsets;
    this.#compactedBytes = offsets.get(compactedKey) ?? 0;
  }
}
