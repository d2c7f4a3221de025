import type { Provenance } from '../../../shared/contract/common-schemas.ts';
import { FailureError, failureError, type Failure } from '../../../shared/domain/failure.ts';
import { escapeControls } from '../../../shared/domain/escape-controls.ts';
import { connectToNode, type NodeConnection } from './connection/node-connection.ts';
import { formatJsonDocument, provenanceFields } from './terminal/json-output.ts';
import type { Paint } from './terminal/terminal-colours.ts';
import { formatTable } from './terminal/format-table.ts';
import { sanitizeForTerminal, sanitizeCell } from './terminal/sanitize-output.ts';
import { fencesIn } from '../../../shared/domain/fence.ts';

export const outputFormats = ['table', 'json', 'name'] as const;
export type OutputFormat = (typeof outputFormats)[number];

/** A standard stream of this process. */
export interface OutputStream {
  /**
   * `onFlushed` is called once the bytes have left this process or the write has failed. Waiting for it applies
   * backpressure.
   */
  write(data: string | Uint8Array, onFlushed?: () => void): unknown;
  readonly isTTY?: boolean;
  readonly columns?: number;
}

/** The process environment of one CLI invocation, injected so that tests can replace it. */
export interface CliEnvironment {
  readonly argv: readonly string[];
  readonly env: Readonly<Record<string, string | undefined>>;
  readonly cwd: string;
  readonly stdin: NodeJS.ReadableStream & { readonly isTTY?: boolean };
  /**
   * How standard input can be forwarded: as a stream (`pipe`, `socket`) or as a `file`. `none` for a terminal or
   * similar.
   */
  readonly stdinKind: 'pipe' | 'socket' | 'file' | 'none';
  readonly stdout: OutputStream;
  readonly stderr: OutputStream;
  /**
   * Calls `listener` on each Ctrl+C or termination request instead of exiting. Returns a function that removes the
   * listener.
   */
  onInterrupt(listener: (signal?: NodeJS.Signals) => void): () => void;
  /**
   * Calls `listener` instead of exiting when the reader of stdout closes the pipe, as `head` does. Returns a function
   * that removes the listener.
   */
  onReaderGone(listener: () => void): () => void;
  wall(): number;
}

/** A frame of a live view, or another response that states its source. */
type Dated = { readonly provenance: Provenance };

export interface Listing {
  readonly headers: readonly string[];
  readonly rows: readonly (readonly string[])[];
  /** The names that `-o name` prints, one per line. */
  readonly names: readonly string[];
  /** The message shown when the table has no rows. */
  readonly empty: string;
}

/** The context passed to every command. Requested data goes to `out` (stdout), all other messages to `note` (stderr). */
export interface CliContext {
  readonly world: CliEnvironment;
  /** Set if `node` leads to another machine; see `onMachine`. */
  readonly machine?: { readonly id: string; readonly name: string };
  readonly home: string;
  readonly format: OutputFormat;
  readonly paint: Paint;
  /** Everything after `--`; null where the command line has no `--`. */
  readonly command: readonly string[] | null;
  /** Prints one human-readable line. Control characters are escaped, since the text may come from other machines. */
  out(line: string): void;
  /** Prints a value or name verbatim for scripts; on a terminal, control characters are escaped. */
  outRaw(text: string): void;
  note(line: string): void;
  /** Prints a JSON document if the output format is JSON. Returns whether it printed. */
  outJson(kind: string, fields: object): boolean;
  list(kind: string, frame: Dated, items: readonly object[], listing: Listing): Promise<void>;
  /** Prints a table, with headers if enabled, or nothing if there are no rows. Lines are truncated to `columns`. */
  table(headers: readonly string[], rows: readonly (readonly string[])[], columns?: number | null): Promise<void>;
  /** The connection to the node, opened on first use and reopened after it was lost. */
  node(): Promise<NodeConnection>;
  hasConnected(): boolean;
  hasSentWrite(): boolean;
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

export function createContext(world: CliEnvironment, options: ContextOptions): CliContext {
  let connection: NodeConnection | null = null;
  let connecting: Promise<NodeConnection> | null = null;
  let hasSentWrite = false;
  const closing = new AbortController();
  const connect = async (): Promise<NodeConnection> => {
    closing.signal.throwIfAborted();
    return (connection = await connectToNode(
      options.home,
      (warning) => context.note(`skein: ${warning}`),
      closing.signal,
      () => (hasSentWrite = true),
      fencesIn(world.env),
    ));
  };
  const context: CliContext = {
    world,
    home: options.home,
    format: options.format,
    paint: options.paint,
    command: options.command,
    out: (line) => void world.stdout.write(`${sanitizeForTerminal(sanitizeCell(line))}\n`),
    outRaw: (text) => void world.stdout.write(`${world.stdout.isTTY === true ? escapeControls(text, '\n\t') : text}\n`),
    // An action that outlasts its timeout has nothing more to say.
    note: (line) => void (closing.signal.aborted || world.stderr.write(`${sanitizeForTerminal(line)}\n`)),
    outJson(kind, fields) {
      if (options.format !== 'json') return false;
      void world.stdout.write(`${formatJsonDocument(kind, fields)}\n`);
      return true;
    },
    async list(kind, frame, items, listing) {
      if (outViewJson(context, kind, frame, { items })) return;
      if (options.format === 'name') {
        for (const name of listing.names) context.outRaw(name);
        return;
      }
      warnIfStale(context, frame);
      if (listing.rows.length === 0) {
        context.note(listing.empty);
        return;
      }
      await context.table(
        listing.headers,
        listing.rows,
        world.stdout.isTTY === true ? (world.stdout.columns ?? 80) : null,
      );
    },
    async table(headers, rows, columns = null) {
      const style = { paint: options.paint, headers: options.headers && rows.length > 0, columns };
      for (const line of await formatTable(headers, rows, style)) this.out(line);
    },
    async node() {
      if (connection?.lost.aborted === false) return connection;
      return (connecting ??= connect().finally(() => (connecting = null)));
    },
    hasConnected: () => connection !== null,
    hasSentWrite: () => hasSentWrite,
    failureOf(error) {
      if (error instanceof FailureError) return error.failure;
      if (connection !== null) return connection.failureOf(error);
      return { code: 'internal', message: error instanceof Error ? error.message : String(error) };
    },
    close() {
      // As `not-running`, an action that outlasts its timeout would wait for the node.
      closing.abort(failureError('cancelled', 'the command has ended'));
      connection?.close();
      connecting?.then((late) => late.close()).catch(() => undefined);
    },
  };
  return context;
}

/** Like `outJson`, for fields of a view: the document also says how fresh they are. */
export const outViewJson = (context: CliContext, kind: string, { provenance }: Dated, fields: object): boolean =>
  context.outJson(kind, { ...provenanceFields(provenance, context.world.wall()), ...fields });

/** Warns if a frame is stale, so that old data is never presented as the swarm's current state. */
export function warnIfStale(context: CliContext, frame: Dated): void {
  const { consistency, ageMs } = frame.provenance;
  if (consistency !== 'stale') return;
  context.note(
    context.paint(
      'warn',
      `The coordinator is unreachable: this is the last known state, ${formatTimeSpan(ageMs)} old.`,
    ),
  );
}

/** Writes `data` and waits until it has been flushed to the reader. */
export const writeAndFlush = (stream: OutputStream, data: string | Uint8Array): Promise<void> =>
  new Promise((resolve) => stream.write(data, () => resolve()));

export { usageError as usage } from '../../../shared/domain/failure.ts';
import { formatTimeSpan } from './terminal/format.ts';
