import type { Call, SkeinServices } from '../../api/service-interfaces.ts';
import { failureError, type FailureError } from '../../../shared/domain/failure.ts';
import { fencingToken, kvKey, lockName, slot, type NodeId, type SessionId } from '../../../shared/domain/ids.ts';
import { msg } from '../../../shared/language/msg.ts';
import type { KvCompare, KvOperation } from '../../core/kv/commands.ts';
import type { KvEntry } from '../../core/kv/records.ts';
import { prefixRange, type KeyRange } from '../../core/kv/sorted-keys.ts';
import { kvBytesMax, kvKeysMax } from '../../core/machine/limits.ts';
import type { CommandResult } from '../../core/state-machine/command.ts';
import type { MembershipSet } from '../../swarm/membership-set.ts';
import type { PeerHints } from '../common/peer-hints.ts';
import type { ExclusiveLocks } from '../locks/exclusive-locks.ts';
import type { Replica } from '../replica/replica.ts';
import type { SessionManager } from '../replica/session-manager.ts';
import { watchIfChanged, type ChangeNotifier } from '../common/live-view.ts';
import { KeyListing } from './key-listing.ts';
import { KvWatches } from './kv-watch.ts';
import { answerView, entryView, type NodeNameLookup } from './kv-view.ts';
import { nodeRef } from '../common/name-resolution.ts';
import { provenanceOf, type Provenance } from '../common/provenance.ts';
import { readBarrier } from '../replica/read-barrier.ts';
import { fromEachPeer, requirePeer, type PeerHolder } from '../common/peer-holder.ts';
import { waitForLockInLog } from '../locks/wait-for-lock-in-log.ts';
import { proposeFenced } from '../replica/propose-fenced.ts';

type Kv = SkeinServices['kv'];
type Outcome = Extract<CommandResult, { type: 'kv-transacted' }>;
type TransactInput = Parameters<Kv['transact']>[0];
type RangeInput = Pick<Parameters<Kv['range']>[0], 'prefix' | 'from' | 'to'>;

const writeWaitMs = 30_000;
/** A page of a range ends once its values exceed this many UTF-16 units. */
const pageCharsMax = 1_024 * 1_024;

export interface KvDependencies {
  readonly self: NodeId;
  readonly membership: MembershipSet;
  readonly replica: Replica;
  readonly sessionManager: Pick<SessionManager, 'held' | 'waitUntilHeld'>;
  readonly exclusiveLocks: ExclusiveLocks;
  readonly hints: Pick<PeerHints, 'dataAgeMs'>;
}

/** The API of the swarm's key-value store. */
export function createKvService(holder: PeerHolder<KvDependencies>, changes: ChangeNotifier): Kv {
  const watches = new KvWatches();
  return {
    get: async ({ key, stale }, { signal }) => {
      const peer = requirePeer(holder);
      const provenance = await awaitConsistency(peer, stale, signal);
      const entry = peer.replica.state().kv.get(kvKey(key));
      return { entry: entry === null ? null : entryView(namesOf(peer), entry), provenance };
    },
    range: async ({ limit, keysOnly, stale, ...where }, { signal }) => {
      const peer = requirePeer(holder);
      const range = rangeOf(where);
      const provenance = await awaitConsistency(peer, stale, signal);
      const { kv } = peer.replica.state();
      const { page, next } = pageOf(kv.list(range, limit + 1), limit);
      const entries = page.map((entry) => entryView(namesOf(peer), keysOnly ? { ...entry, value: '' } : entry));
      return { entries, total: kv.count(range), next, provenance };
    },
    put: async ({ key, value, withSession }, call) => {
      const outcome = await transact(requirePeer(holder), call, {
        compares: [],
        thenOperations: [{ type: 'put', key, value, withSession }],
        elseOperations: [],
      });
      const [answer] = outcome.answers;
      if (answer?.type !== 'put') throw unexpected(outcome);
      return { revision: outcome.revision, previous: answer.previous, version: answer.version };
    },
    compareAndSet: async ({ key, value, revision, expected, withSession }, call) => {
      const compare = expectation(key, revision, expected);
      const outcome = await transact(requirePeer(holder), call, {
        compares: [compare],
        thenOperations: [{ type: 'put', key, value, withSession }],
        elseOperations: [{ type: 'get', key }],
      });
      const [answer] = outcome.answers;
      if (answer?.type === 'got')
        throw compare.type === 'revision' && compare.revision === 0
          ? existsError(key)
          : conflictError(key, answer.entry);
      if (answer?.type !== 'put') throw unexpected(outcome);
      return { revision: outcome.revision, version: answer.version };
    },
    delete: async ({ key, revision }, call) => {
      const outcome = await transact(requirePeer(holder), call, {
        compares: revision === undefined ? [] : [{ type: 'revision', key, relation: 'equal', revision }],
        thenOperations: [{ type: 'delete', key }],
        elseOperations: [{ type: 'get', key }],
      });
      const [answer] = outcome.answers;
      if (answer?.type === 'got') throw conflictError(key, answer.entry);
      if (answer?.type !== 'deleted') throw unexpected(outcome);
      return { deleted: answer.previous > 0, revision: outcome.revision };
    },
    transact: async (input, call) => {
      const peer = requirePeer(holder);
      const { succeeded, revision, answers } = await transact(peer, call, input);
      return { succeeded, revision, answers: answers.map((answer) => answerView(namesOf(peer), answer)) };
    },
    watch: ({ key, fromRevision, ...where }, { signal }) => {
      const range = key === undefined ? rangeOf(where) : { from: key, to: `${key}\u0000` };
      let next = fromRevision;
      return fromEachPeer(holder, signal, async function* (peer, until) {
        next ??= (await readBarrier(peer, until)) + 1;
        const watched = { replica: peer.replica, nameOf: namesOf(peer) };
        for await (const frame of watches.watch(watched, range, slot(next), until)) {
          yield frame;
          next = frame.through + 1;
        }
      });
    },
    watchKeys: ({ prefix }, { signal }) =>
      fromEachPeer(holder, signal, (peer, until) => {
        const { replica } = peer;
        const listing = new KeyListing(prefix);
        const view = () => listing.view(replica.state().kv, replica.status().applied, namesOf(peer));
        return changes.watch(() => changes.frame(provenanceOf(peer), view()), until);
      }),
    watchOne: ({ key }, { signal }) => {
      const build = () => {
        const peer = holder.current;
        const entry = peer?.replica.state().kv.get(kvKey(key));
        return changes.frame(provenanceOf(peer), { entry: peer && entry ? entryView(namesOf(peer), entry) : null });
      };
      return watchIfChanged(changes, build, signal);
    },
    usage: async () => {
      const peer = requirePeer(holder);
      const { kv } = peer.replica.state();
      const counts = { keys: kv.size, keysMax: kvKeysMax, bytes: kv.bytes, bytesMax: kvBytesMax };
      return { ...counts, oldestRevision: kv.oldestRevision, provenance: replicaProvenance(peer) };
    },
  };
}

const namesOf =
  (peer: KvDependencies): NodeNameLookup =>
  (node) =>
    nodeRef(peer.membership, node);

/** Waits until a read is linearizable, unless `stale` is allowed. Returns the consistency that the read has. */
async function awaitConsistency(peer: KvDependencies, stale: boolean, signal: AbortSignal): Promise<Provenance> {
  if (stale) return replicaProvenance(peer);
  await readBarrier(peer, signal);
  return { consistency: 'quorum', ageMs: 0, slot: peer.replica.status().applied };
}

function replicaProvenance(peer: KvDependencies): Provenance {
  const { applied, coordinator } = peer.replica.status();
  return {
    consistency: coordinator === null ? 'stale' : 'local',
    ageMs: peer.hints.dataAgeMs(),
    slot: applied,
  };
}

async function transact(peer: KvDependencies, call: Call, input: TransactInput): Promise<Outcome> {
  const { signal } = call;
  if ([...input.thenOperations, ...input.elseOperations].some((each) => each.type === 'put' && each.withSession))
    await peer.sessionManager.waitUntilHeld(signal);
  await peer.exclusiveLocks.caughtUp(signal);
  for (const compare of input.compares) if (compare.type === 'lock') await waitForLockInLog(peer.replica, compare);
  const outcome = await proposeFenced(
    peer.replica,
    {
      type: 'kv-transacted',
      by: peer.self,
      compares: input.compares.map(compareOf),
      thenOperations: input.thenOperations.map((operation) => operationOf(peer, operation)),
      elseOperations: input.elseOperations.map((operation) => operationOf(peer, operation)),
    },
    call,
    { timeoutMs: writeWaitMs },
  );
  if (outcome.type !== 'kv-transacted') throw unexpected(outcome);
  return outcome;
}

function compareOf(compare: TransactInput['compares'][number]): KvCompare {
  switch (compare.type) {
    case 'lock':
      return { type: 'lock', name: lockName(compare.name), token: fencingToken(compare.token) };
    case 'value':
      return { ...compare, key: kvKey(compare.key) };
    case 'version':
      return { ...compare, key: kvKey(compare.key) };
    case 'revision':
    case 'created':
      return { ...compare, key: kvKey(compare.key), revision: slot(compare.revision) };
  }
}

function operationOf(peer: KvDependencies, operation: TransactInput['thenOperations'][number]): KvOperation {
  const key = kvKey(operation.key);
  if (operation.type !== 'put') return { type: operation.type, key };
  return { type: 'put', key, value: operation.value, session: operation.withSession ? sessionOf(peer) : null };
}

function sessionOf(peer: KvDependencies): SessionId {
  const session = peer.sessionManager.held;
  if (session !== null) return session;
  throw failureError('no-coordinator', msg('coordination.keyWithoutSession'), msg('coordination.waitForCoordinator'));
}

function rangeOf({ prefix, from, to }: RangeInput): KeyRange {
  if (prefix === undefined) return { from: from ?? '', to: to ?? null };
  if (from !== undefined && to !== undefined) throw failureError('bad-input', msg('coordination.prefixOrRange'));
  const whole = prefixRange(prefix);
  // A later page of a prefix starts at `from`.
  if (from !== undefined && from >= whole.from) return { from, to: whole.to };
  if (from !== undefined || to !== undefined) throw failureError('bad-input', msg('coordination.prefixOrRange'));
  return whole;
}

/** At most `limit` entries and about `pageCharsMax` of values; `next` is the first key left out. */
function pageOf(found: readonly KvEntry[], limit: number): { page: readonly KvEntry[]; next: string | null } {
  let chars = 0;
  let count = 0;
  while (count < Math.min(limit, found.length) && (count === 0 || chars < pageCharsMax)) {
    chars += found[count]?.value.length ?? 0;
    count += 1;
  }
  return { page: found.slice(0, count), next: found[count]?.key ?? null };
}

type CompareInput = TransactInput['compares'][number];

function expectation(key: string, revision: number | undefined, expected: string | null | undefined): CompareInput {
  if ((revision === undefined) === (expected === undefined))
    throw failureError('bad-input', msg('coordination.revisionOrValue'));
  if (revision !== undefined) return { type: 'revision', key, relation: 'equal', revision };
  return expected === undefined || expected === null
    ? { type: 'revision', key, relation: 'equal', revision: 0 }
    : { type: 'value', key, relation: 'equal', value: expected };
}

const existsError = (key: string): FailureError =>
  failureError(
    'precondition-failed',
    msg('coordination.keyExists', { key }),
    msg('coordination.chooseOtherKey', { key }),
  );

const conflictError = (key: string, entry: KvEntry | null): FailureError =>
  failureError(
    'precondition-failed',
    entry === null
      ? msg('coordination.noSuchKey', { key })
      : msg('coordination.revisionChanged', { key, revision: entry.revision }),
    msg('coordination.readAgain', { key }),
  );

const unexpected = (outcome: CommandResult): FailureError =>
  failureError('internal', msg('coordination.unexpectedAnswer', { type: outcome.type }));
