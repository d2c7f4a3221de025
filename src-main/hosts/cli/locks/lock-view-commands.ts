import type { Command } from 'commander';
import type { Lock } from '../../../../shared/contract/locks.ts';
import { outViewJson, type CliContext } from '../cli-context.ts';
import { warnIfStale } from '../cli-context.ts';
import type { ActionFactory } from '../command-action.ts';
import { exitCodes } from '../exit-codes.ts';
import { formatTimeAgo, formatTimeSpan } from '../terminal/format.ts';

/** Adds the read-only lock commands `list`, `show` and `history`. */
export function addLockViewCommands(lock: Command, run: ActionFactory): void {
  lock.command('list').alias('ls').description('list locks').action(run(list));
  lock
    .command('show')
    .argument('<name>', 'lock name')
    .description('show a lock’s holders, wait queue and recent holders')
    .action(run(show));
  lock
    .command('history')
    .argument('<name>', 'lock name')
    .description('list a lock’s past holders, newest first')
    .action(run(history));
}

async function list(context: CliContext): Promise<number> {
  const { client } = await context.node();
  const frame = await client.locks.list();
  const { locks } = frame.view;
  await context.list('LockList', frame, locks, {
    headers: ['NAME', 'STATE', 'HOLDER', 'TOKEN', 'LEASE LEFT', 'WAITERS', 'STATUS'],
    rows: locks.map((lock) => [
      lock.name,
      context.paint(tones[lock.status.kind], lock.status.kind),
      formatHolders(lock),
      lock.holder === null ? '—' : String(lock.holder.token),
      lock.holder === null || lock.holder.keeps || lock.holder.leaseLeftMs === null
        ? '—'
        : formatTimeSpan(lock.holder.leaseLeftMs),
      String(lock.waiters.length),
      lock.status.text,
    ]),
    names: locks.map(({ name }) => name),
    empty: 'No locks are held. Run a command under one: skein lock NAME -- COMMAND…',
  });
  return exitCodes.done;
}

const tones = {
  held: 'busy',
  'held-offline': 'warn',
  delayed: 'warn',
  awaited: 'busy',
  uncertain: 'warn',
  free: 'quiet',
} as const;

function formatHolders({ holder, holders, permits }: Lock): string {
  if (holder === null) return '—';
  const many =
    permits !== null ? ` (${holders.length} of ${permits})` : holders.length > 1 ? ` +${holders.length - 1}` : '';
  return `${holder.node.name}${many}`;
}

async function show(context: CliContext, _flags: object, name: string): Promise<number> {
  const { client } = await context.node();
  const frame = await client.locks.show({ name });
  const lock = frame.view;
  const now = context.world.wall();
  if (outViewJson(context, 'Lock', frame, lock)) return exitCodes.done;
  warnIfStale(context, frame);
  context.out(`${lock.name}: ${lock.status.kind}${lock.permits === null ? '' : `, a semaphore of ${lock.permits}`}`);
  context.out(lock.status.text);
  for (const holder of lock.holders) {
    const lease = holder.keeps
      ? 'until it is released'
      : holder.leaseLeftMs === null
        ? 'lease unknown'
        : `${formatTimeSpan(holder.leaseLeftMs)} of lease left`;
    context.out(
      `held by ${holder.node.name} (${holder.mode}) with token ${holder.token} for ${formatTimeSpan(now - holder.since)}, ${lease}${holder.label && `: ${holder.label}`}`,
    );
  }
  for (const delay of lock.delays) {
    const left = delay.leftMs === null ? `at most ${formatTimeSpan(delay.delayMs)}` : formatTimeSpan(delay.leftMs);
    context.out(`lost by ${delay.node.name} (token ${delay.token}): unavailable for ${left}`);
  }
  lock.waiters.forEach((waiter, at) => {
    const who = waiter.job === undefined ? waiter.node.name : `job ${waiter.job} of ${waiter.node.name}`;
    const together = waiter.names.length > 1 ? `, with ${waiter.names.join(' and ')}` : '';
    context.out(
      `${at + 1}. ${who} (${waiter.mode}${together}) waits for ${formatTimeSpan(now - waiter.since)}${waiter.label && `: ${waiter.label}`}`,
    );
  });
  for (const { node, places } of lock.ready)
    context.out(`${node.name} reserves ${places === 1 ? 'a place' : `${places} places`} for its clients`);
  return exitCodes.done;
}

async function history(context: CliContext, _flags: object, name: string): Promise<number> {
  const { client } = await context.node();
  const frame = await client.locks.show({ name });
  const { history: tenures } = frame.view;
  const now = context.world.wall();
  if (outViewJson(context, 'LockHistory', frame, { name, items: tenures })) return exitCodes.done;
  warnIfStale(context, frame);
  const rows = tenures.map((tenure) => [
    String(tenure.token),
    tenure.node.name,
    tenure.mode,
    formatTimeAgo(tenure.grantedAt, now),
    tenure.endedAt === null ? '—' : formatTimeSpan(tenure.endedAt - tenure.grantedAt),
    tenure.endedAt === null ? 'holds it' : `${tenure.cause}${tenure.remark === '' ? '' : ` ${tenure.remark}`}`,
  ]);
  const headers = ['TOKEN', 'MACHINE', 'AS', 'GRANTED', 'HELD FOR', 'ENDED'];
  await context.table(headers, rows);
  return exitCodes.done;
}
