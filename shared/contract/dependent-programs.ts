import { joined, type Text } from '../language/message.ts';
import { msg } from '../language/msg.ts';
import type { SkeinClient } from './client.ts';

/**
 * Describes the programs other than tasks that fail when a machine's node stops, as a clause. Null if there are none.
 * `client` leads to that machine.
 */
export async function dependentPrograms(
  client: SkeinClient,
  { id, name }: { readonly id: string; readonly name: string },
): Promise<Text | null> {
  const { locks } = (await client.locks.list()).view;
  const { awaitedJobs = [] } = await client.host.process();
  const isProgram = (claim: { node: { id: string }; job?: number | undefined; keeps?: boolean }): boolean =>
    claim.node.id === id && claim.job === undefined && claim.keeps !== true;
  const namesWith = (claims: 'holders' | 'waiters'): string =>
    locks.flatMap((lock) => (lock[claims].some(isProgram) ? lock.name : [])).join(', ');
  const held = namesWith('holders');
  const awaited = namesWith('waiters');
  const clauses = [
    ...(held === '' ? [] : [msg('restart.holdsLocks', { name, locks: held })]),
    ...(awaited === '' ? [] : [msg('restart.awaitsLocks', { name, locks: awaited })]),
    ...awaitedJobs.map((job) => msg('restart.awaitsJob', { name, job })),
  ];
  return clauses.length === 0 ? null : joined(clauses, '; ');
}
