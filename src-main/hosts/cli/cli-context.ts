import { FailureError, type Failure } from '../../../shared/domain/failure.ts';
import { visibleText } from '../../../shared/domain/visible-text.ts';
import type { NodeConnection } from './connection.ts';
import { documentOf, provenanceFields } from './json-output.ts';
import type { Paint } from './style.ts';
import { tableLines } from './table.ts';
import { printable, visibleCell } from './visible-text.ts';

export const outputFormats = ['table', 'json', 'name'] as const;
export type OutputFormat = (typeof outputFormats)[number];

/** A standard stream of this process. */
export interface OutputStream {
  /** `taken` is called once the bytes have left this process, or never will: who waits for it is as slow as the reader. */
  write(data: string | Uint8Array, taken?: () => void): unknown;
  readonly isTTY?: boolean;
  readonly columns?: number;
}

/** The world around one run of the command line. */
export interface Surroundings {
  readonly argv: readonly string[];
  readonly env: Readonly<Record<string, string | undefined>>;
  readonly cwd: string;
  readonly stdin: NodeJS.ReadableStream & { readonly isTTY?: boolean };
  /** Whether standard input is there to be passed on: as it comes, or as a file. `none` for a terminal and the like. */
  readonly stdinKind: 'pipe' | 'socket' | 'file' | 'none';
  readonly stdout: OutputStream;
  readonly stderr: OutputStream;
  /** Calls `listener` at each Ctrl+C (or request to end) instead of ending the process; answers with its removal. */
  onInterrupt(listener: () => void): () => void;
  /**
   * Calls `listener` when whoever reads our output has closed the pipe, as `head` does, instead of ending the process;
   * answers with its removal.
   */
  onReaderGone(listener: () => void): () => void;
  wall(): number;
}

/** What a frame of a live view looks like. */
export interface ViewFrame<View> {
  readonly sequence: number;
  readonly provenance: { readonly consistency: string; readonly ageMs: number; readonly slot: number };
  readonly view: View;
}

export interface Listing {
  readonly headers: readonly string[];
  readonly rows: readonly (readonly string[])[];
  /** What `-o name` prints, one a line. */
  readonly names: readonly string[];
  /** Shown instead of a table without rows. */
  readonly empty: string;
}

/** What every command has at hand. What was asked for goes to `out`, everything else to `note`. */
export interface CliContext {
  readonly world: Surroundings;
  readonly home: string;
  readonly format: OutputFormat;
  readonly paint: Paint;
  /** Everything after `--`; null where the command line has no `--`. */
  readonly command: readonly string[] | null;
  /** One line for people: text of others stays text, whatever it holds. */
  out(line: string): void;
  /** A value or a name as it is, for a program; a terminal gets it as text. */
  outRaw(text: string): void;
  note(line: string): void;
  /** Prints a document where JSON is wanted; answers whether it was. */
  outJson(kind: string, fields: object): boolean;
  list<View>(kind: string, frame: ViewFrame<View>, items: readonly object[], listing: Listing): void;
  /** A table, with its headers where they are wanted; nothing where it has no rows. Lines are cut at so many columns. */
  table(headers: readonly string[], rows: readonly (readonly string[])[], columns?: number | null): void;
  /** The connection to the node: opened at the first call, and again after it was lost. */
  node(): Promise<NodeConnection>;
  failureOf(error: unknown): Failure;
  close(): void;
}

export interface ContextOptions {
  readonly home: string;
  readonly format: OutputFormat;
  readonly headers: boolean;
  readonly paint: Paint;
  readonly command: readonly string[] | null;
}

export function createContext(world: Surroundings, options: ContextOptions): CliContext {
  let connection: NodeConnection | null = null;
  const context: CliContext = {
    world,
    home: options.home,
    format: options.format,
    paint: options.paint,
    command: options.command,
    out: (line) => void world.stdout.write(`${printable(visibleCell(line))}\n`),
    outRaw: (text) => void world.stdout.write(`${world.stdout.isTTY === true ? visibleText(text, '\n\t') : text}\n`),
    note: (line) => void world.stderr.write(`${printable(line)}\n`),
    outJson(kind, fields) {
      if (options.format !== 'json') return false;
      void world.stdout.write(`${documentOf(kind, fields)}\n`);
      return true;
    },
    list(kind, frame, items, listing) {
      if (context.outJson(kind, { ...provenanceFields(frame, world.wall()), items })) return;
      if (options.format === 'name') {
        for (const name of listing.names) context.outRaw(name);
        return;
      }
      noteProvenance(context, frame);
      if (listing.rows.length === 0) {
        context.note(listing.empty);
        return;
      }
      context.table(listing.headers, listing.rows, world.stdout.isTTY === true ? (world.stdout.columns ?? 80) : null);
    },
    table(headers, rows, columns = null) {
      const style = { paint: options.paint, headers: options.headers && rows.length > 0, columns };
      for (const line of tableLines(headers, rows, style)) context.out(line);
    },
    async node() {
      // Loaded only here: a command that asks no node is over before that would be.
      if (connection === null || connection.lost.aborted)
        connection = await (await import('./connection.ts')).connectToNode(options.home);
      return connection;
    },
    failureOf(error) {
      if (error instanceof FailureError) return error.failure;
      if (connection !== null) return connection.failureOf(error);
      return { code: 'internal', message: error instanceof Error ? error.message : String(error) };
    },
    close: () => connection?.close(),
  };
  return context;
}

/** A number that is not the swarm's present word is never shown without saying so. */
export function noteProvenance(context: CliContext, frame: ViewFrame<unknown>): void {
  const { consistency, ageMs } = frame.provenance;
  if (consistency !== 'stale') return;
  context.note(
    context.paint('warn', `No coordinator is heard: this is the last known state, ${Math.round(ageMs / 1_000)} s old.`),
  );
}

/** Writes and waits until the reader has taken it. */
export const pour = (stream: OutputStream, data: string | Uint8Array): Promise<void> =>
  new Promise((resolve) => stream.write(data, () => resolve()));

export { usage } from '../../../shared/domain/failure.ts';
