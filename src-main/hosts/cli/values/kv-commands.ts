import { isUtf8 } from 'node:buffer';
import { readFile } from 'node:fs/promises';
import { resolve } from 'node:path';
import type { Command } from 'commander';
import type { Provenance } from '../../../../shared/contract/common-schemas.ts';
import { formatIecSize } from '../../../../shared/domain/byte-sizes.ts';
import type { KvEntry, KvTransactionInput } from '../../../../shared/contract/kv.ts';
import { usage, outViewJson, type CliContext } from '../cli-context.ts';
import type { ActionFactory } from '../command-action.ts';
import { exitCodes } from '../exit-codes.ts';
import { parseIntegerOption } from '../../../../shared/domain/parse-integer.ts';
import { formatTimeAgo, formatTimeSpan } from '../terminal/format.ts';
import type { WatchFlags } from './kv-watch-command.ts';
import { rulerFor } from '../terminal/text-width.ts';
import { defaultLimit } from '../terminal/list-limit.ts';

const revisionMax = Number.MAX_SAFE_INTEGER;
const keysPerPage = 500;
/** The node's limit for a value; anything larger would be refused there anyway. */
const valueBytesMax = 16_384;
const transactionBytesMax = 1_048_576;

/** Adds `skein kv`, the swarm's replicated key-value store for small values. */
export function addKvCommands(program: Command, run: ActionFactory): void {
  const kv = program.command('kv').description('use the swarm’s consistent key-value store');
  const stale = ['--stale-ok', 'read this machine’s copy, which is fast but may be stale'] as const;
  kv.command('get')
    .argument('<key>', 'key to read')
    .description('print a value')
    .option(...stale)
    .action(run(get));
  kv.command('put')
    .argument('<key>', 'key to write')
    .argument('<value>', 'value to store; “-” reads it from standard input')
    .description('store a value, overwriting the key’s current one')
    .option('--with-session', 'delete the key when this machine’s node stops or is lost')
    .action(run(put));
  kv.command('cas')
    .argument('<key>', 'key to write')
    .argument('<value>', 'value to store; “-” reads it from standard input')
    .description('compare and swap: store a value only if the key is as expected (otherwise exit code 6)')
    .summary('store a value only if the key is as expected')
    .option('--revision <n>', 'expect this revision')
    .option('--expect <value>', 'expect this value')
    .option('--absent', 'expect the key not to exist')
    .option('--with-session', 'delete the key when this machine’s node stops or is lost')
    .action(run(compareAndSet));
  kv.command('delete')
    .alias('rm')
    .argument('<key>', 'key to delete')
    .description('delete a key')
    .option('--revision <n>', 'delete only if the key has this revision')
    .action(run(remove));
  kv.command('range')
    .alias('ls')
    .argument('[prefix]', 'only keys with this prefix')
    .description('list keys in order')
    .option('--from <key>', 'first key of the range')
    .option('--to <key>', 'end of the range (exclusive)')
    .option('--limit <n>', 'number of keys (100 on a terminal, otherwise all)')
    .option('--keys-only', 'omit the values')
    .option(...stale)
    .action(run(range));
  kv.command('txn')
    .argument('[file]', 'JSON file with compares, thenOperations and elseOperations (default: standard input)')
    .description('change several keys atomically (exit code 6 if a comparison fails)')
    .action(run(transact));
  kv.command('watch')
    .argument('[prefix]', 'only keys with this prefix')
    .description('print every change as it happens')
    .option('--key <key>', 'watch only this key')
    .option('--from-revision <n>', 'replay all changes starting at this revision')
    .action(run(watchKeys));
  kv.command('usage').description('show how full the store is').action(run(showUsage));
}

async function get(context: CliContext, flags: { readonly staleOk?: boolean }, key: string): Promise<number> {
  const { client } = await context.node();
  const { entry, provenance } = await client.kv.get({ key, stale: flags.staleOk === true });
  warnIfLocalRead(context, provenance);
  if (entry === null) {
    context.note(`skein: there is no key “${key}”`);
    return exitCodes.notFound;
  }
  if (!outViewJson(context, 'KvEntry', { provenance }, entry)) context.outRaw(entry.value);
  return exitCodes.done;
}

interface PutFlags {
  readonly withSession?: boolean;
}

async function put(context: CliContext, flags: PutFlags, key: string, value: string): Promise<number> {
  const text = await readValue(context, value);
  const { client } = await context.node();
  const done = await client.kv.put({ key, value: text, withSession: flags.withSession === true });
  if (!context.outJson('KvPut', { key, ...done })) context.note(`“${key}” has revision ${done.revision} now.`);
  return exitCodes.done;
}

interface CompareFlags extends PutFlags {
  readonly revision?: string;
  readonly expect?: string;
  readonly absent?: boolean;
}

async function compareAndSet(context: CliContext, flags: CompareFlags, key: string, value: string): Promise<number> {
  const revision = parseIntegerOption('--revision', flags.revision, 1, revisionMax);
  const given = [revision, flags.expect, flags.absent].filter((flag) => flag !== undefined);
  if (given.length !== 1) {
    throw usage('exactly one condition is required', 'Give one of --revision N, --expect VALUE and --absent.');
  }
  const expected = flags.absent === true ? null : flags.expect;
  const text = await readValue(context, value);
  const { client } = await context.node();
  const withSession = flags.withSession === true;
  const done = await client.kv.compareAndSet({ key, value: text, withSession, revision, expected });
  if (!context.outJson('KvPut', { key, ...done })) context.note(`“${key}” has revision ${done.revision} now.`);
  return exitCodes.done;
}

async function remove(context: CliContext, flags: { readonly revision?: string }, key: string): Promise<number> {
  const revision = parseIntegerOption('--revision', flags.revision, 1, revisionMax);
  const { client } = await context.node();
  const done = await client.kv.delete({ key, revision });
  if (!context.outJson('KvDeleted', { key, ...done })) {
    context.note(done.deleted ? `“${key}” is deleted.` : `skein: there is no key “${key}”`);
  }
  return done.deleted ? exitCodes.done : exitCodes.notFound;
}

interface RangeFlags {
  readonly from?: string;
  readonly to?: string;
  readonly limit?: string;
  readonly keysOnly?: boolean;
  readonly staleOk?: boolean;
}

async function range(context: CliContext, flags: RangeFlags, prefix: string | undefined): Promise<number> {
  const limit = parseIntegerOption('--limit', flags.limit, 1, 1_000_000) ?? defaultLimit(context, 100);
  if (prefix !== undefined && (flags.from !== undefined || flags.to !== undefined))
    throw usage('a prefix cannot be used with --from or --to', 'Give one or the other.');
  const { client } = await context.node();
  const entries: KvEntry[] = [];
  let from = flags.from;
  let provenance: Provenance | null = null;
  let total = 0;
  for (;;) {
    const page = await client.kv.range({
      prefix,
      from,
      to: flags.to,
      limit: Math.min(keysPerPage, limit - entries.length),
      keysOnly: flags.keysOnly === true,
      stale: flags.staleOk === true,
    });
    entries.push(...page.entries);
    provenance ??= page.provenance;
    if (total === 0) total = page.total;
    if (page.next === null || entries.length >= limit) break;
    from = page.next;
  }
  warnIfLocalRead(context, provenance);
  const now = context.world.wall();
  const ruler = await rulerFor(entries.map(({ value }) => oneLine(value)));
  await context.list('KvList', { provenance }, entries, {
    headers: ['KEY', 'REVISION', 'VERSION', 'CHANGED', 'BY', ...(flags.keysOnly === true ? [] : ['VALUE'])],
    rows: entries.map((entry) => [
      entry.key,
      String(entry.revision),
      String(entry.version),
      formatTimeAgo(entry.at, now),
      entry.endsWith === null ? entry.by.name : `${entry.endsWith.name} (with its session)`,
      ...(flags.keysOnly === true ? [] : [ruler.truncate(oneLine(entry.value), defaultLimit(context, valueColumns))]),
    ]),
    names: entries.map(({ key }) => key),
    empty: 'No such keys. Store a value: skein kv put KEY VALUE',
  });
  if (total > entries.length && context.format === 'table')
    context.note(`${entries.length} of ${total} keys; more with --limit ${total}.`);
  return exitCodes.done;
}

async function transact(context: CliContext, _flags: object, file: string | undefined): Promise<number> {
  const text =
    file === undefined || file === '-'
      ? await readStdin(context, 'the transaction', transactionBytesMax)
      : await readTransactionFile(context, file);
  const { client } = await context.node();
  const done = await client.kv.transact(parseTransaction(text));
  if (!context.outJson('KvTransaction', done)) {
    for (const answer of done.answers) {
      if (answer.type === 'got') context.outRaw(`${answer.key}\t${answer.entry === null ? '—' : answer.entry.value}`);
    }
    context.note(
      done.succeeded
        ? `Done at revision ${done.revision}.`
        : `skein: a comparison failed; the else branch was applied at revision ${done.revision}`,
    );
  }
  return done.succeeded ? exitCodes.done : exitCodes.preconditionFailed;
}

async function readTransactionFile(context: CliContext, file: string): Promise<string> {
  const bytes = await readFile(resolve(context.world.cwd, file)).catch((error: unknown) => {
    throw usage(`${file} cannot be read: ${String(error)}`, 'Name a file with the transaction as JSON.');
  });
  if (!isUtf8(bytes)) throw usage(`${file} is not UTF-8 text`, 'Convert it first, such as with iconv.');
  return bytes.toString('utf8');
}

function parseTransaction(text: string): KvTransactionInput {
  try {
    // The node validates the transaction against the contract's schema and reports any errors.
    return JSON.parse(text) as KvTransactionInput;
  } catch (error) {
    throw usage(
      `the transaction is not JSON: ${error instanceof Error ? error.message : String(error)}`,
      'Example: {"compares":[{"type":"revision","key":"a","revision":0}],"thenOperations":[{"type":"put","key":"a","value":"1"}]}',
    );
  }
}

async function showUsage(context: CliContext): Promise<number> {
  const { client } = await context.node();
  const { provenance, ...usage } = await client.kv.usage();
  if (outViewJson(context, 'KvUsage', { provenance }, usage)) return exitCodes.done;
  context.out(
    `${usage.keys} of ${usage.keysMax} keys, ${formatIecSize(usage.bytes)} of ${formatIecSize(usage.bytesMax)}; a watch may begin at revision ${usage.oldestRevision}.`,
  );
  return exitCodes.done;
}

// These two are loaded on demand, since they would slow down every `kv get`.
const watchKeys = async (context: CliContext, flags: WatchFlags, prefix: string | undefined): Promise<number> =>
  (await import('./kv-watch-command.ts')).watchKeys(context, flags, prefix);

const readStdin = async (context: CliContext, what: string, bytesMax: number): Promise<string> =>
  (await import('../task-streams/standard-input.ts')).readStdin(context, what, bytesMax);

const readValue = async (context: CliContext, value: string): Promise<string> =>
  value === '-' ? await readStdin(context, 'the value', valueBytesMax) : value;

/** Reports the age of a read from the local replica. A quorum read prints no warning. */
function warnIfLocalRead(context: CliContext, { consistency, ageMs, slot }: Provenance): void {
  if (consistency === 'quorum' || context.format !== 'table') return;
  const age = consistency === 'local' ? 'as of' : `${formatTimeSpan(ageMs)} old, as of`;
  context.note(context.paint('warn', `This machine’s own copy, ${age} #${slot}.`));
}

const valueColumns = 200;
const oneLine = (value: string): string => value.replaceAll(/\s+/g, ' ');
