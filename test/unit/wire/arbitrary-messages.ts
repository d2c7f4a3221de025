import { consentSubjects } from '../../../shared/domain/accept-limits.ts';
import { placementPolicies } from '../../../shared/domain/task.ts';
import fc from '../../seeded-check.ts';
import { roles } from '../../../shared/domain/member.ts';
import { failureCodes } from '../../../shared/domain/failure.ts';
import type { LockMode } from '../../../src-main/core/locks/commands.ts';
import type { NodeDurableRecord, NodeMessage } from '../../../src-main/core/node/messages.ts';
import type { Snapshot } from '../../../src-main/core/paxos/durable-records.ts';
import type { Request } from '../../../src-main/core/state-machine/command.ts';

const count = fc.oneof(fc.nat(200), fc.maxSafeNat());
const text = (maxLength: number): fc.Arbitrary<string> =>
  fc.string({ maxLength, unit: 'grapheme' }).map((value) => value.slice(0, maxLength).toWellFormed());
const node = text(60);
const session = text(60);
const name = text(100);
const reason = text(200);
const hash = fc.uint8Array({ minLength: 32, maxLength: 32 }).map((bytes) => Buffer.from(bytes).toString('hex'));
const digest = hash.map((value) => value.slice(0, 32));
const chain = fc.record({ version: count, origin: count, link: digest });
const checkpoint = fc.record({ epoch: count, slot: count, chain, state: digest });
const number = fc.double({ noNaN: true, noDefaultInfinity: true }).map((value) => (value === 0 ? 0 : value));
const or = <Value>(value: fc.Arbitrary<Value>): fc.Arbitrary<Value | null> => fc.option(value, { nil: null });
const few = <Value>(value: fc.Arbitrary<Value>): fc.Arbitrary<Value[]> => fc.array(value, { maxLength: 4 });

type Table = Readonly<Record<string, fc.Arbitrary<unknown>>>;
const variant = (type: string, fields: Table = {}): fc.Arbitrary<unknown> =>
  fc.record({ type: fc.constant(type), ...fields });

const answer = fc.record({ about: fc.constantFrom(...consentSubjects), value: name, yes: fc.boolean() });
const brief = fc.string({ maxLength: 60 });
const allowed = fc.record({
  name: brief,
  argv: few(name),
  numbers: few(brief),
  words: few(brief),
  input: fc.boolean(),
});
const choice = { only: few(name), asks: fc.boolean(), answers: few(answer) };
const limits = fc.oneof(fc.record(choice), fc.record({ ...choice, saved: few(allowed) }));
const capacityFields = {
  slots: count,
  os: name,
  arch: name,
  memoryBytes: number,
  accepts: fc.oneof(
    fc.constant({ from: 'nobody' }),
    fc.constant({ from: 'everyone' }),
    fc.record({ from: fc.constant('listed'), members: few(node) }),
  ),
};
const capacity = fc.oneof(fc.record(capacityFields), fc.record({ ...capacityFields, limits }));
const level = fc.nat(10_000);
const program = fc.record({ version: name, supports: level });
const specFields = {
  name,
  argv: few(text(300)),
  env: fc.dictionary(text(20), text(50), { maxKeys: 4, noNullPrototype: true }),
  outputs: few(name),
  lock: or(name),
  retries: count,
  timeoutMs: or(count),
  on: or(node),
  policy: fc.constantFrom(...placementPolicies),
  slots: count,
};
const spec = fc.oneof(
  fc.record(specFields),
  fc.record({ ...specFields, priority: fc.constantFrom('low', 'high') }),
  fc.record({ ...specFields, among: few(node) }),
  fc.record({ ...specFields, among: few(node), eachMachine: fc.constant(true) }),
  fc.record({
    ...specFields,
    needs: few(name),
    notOn: few(node),
    prefer: few(node),
    stopAfter: name,
    atOnce: count,
    timeoutUsual: count,
    cores: count,
    memoryBytes: count,
    files: fc.record({ id: name, sharedBytes: count, ownBytes: count, gathered: few(count) }),
    once: fc.boolean(),
    after: few(name),
  }),
  fc.record({ ...specFields, messages: fc.record({ queue: name, session, claim: name }) }),
);
const submission = { submitter: node, spec, taskCount: fc.nat(100_000), manifest: hash };
const key = { job: count, index: count, attempt: count, token: count };
const outcome = fc.oneof(
  variant('exited', { exitCode: number }),
  variant('signalled', { signal: text(20) }),
  variant('timed-out'),
  variant('cancelled'),
  variant('rejected', { reason }),
  variant('broken', { reason, retryable: fc.boolean() }),
  variant('broken', { reason, retryable: fc.boolean(), exitCode: fc.constantFrom(126, 127) }),
);
const outputs = fc.record({ manifest: hash, fileCount: count, bytes: count });
const assignment = fc.record({ job: count, index: count, attempt: count, node, session, reason });

const relation = fc.constantFrom('equal', 'not-equal', 'less', 'greater');
const compare = fc.oneof(
  variant('value', { key: name, relation: fc.constantFrom('equal', 'not-equal'), value: reason }),
  variant('revision', { key: name, relation, revision: count }),
  variant('created', { key: name, relation, revision: count }),
  variant('version', { key: name, relation, version: count }),
  variant('lock', { name, token: count }),
);
const operation = fc.oneof(
  variant('put', { key: name, value: reason, session: or(session) }),
  variant('delete', { key: name }),
  variant('get', { key: name }),
);

const locksRequest = {
  session,
  owner: name,
  label: name,
  wait: fc.boolean(),
  wishes: few(
    fc.record({
      name,
      mode: fc.oneof(
        ...Object.values({
          exclusive: variant('exclusive'),
          shared: variant('shared'),
          permit: variant('permit', { permits: count }),
        } satisfies Record<LockMode['type'], unknown>),
      ),
    }),
  ),
  delayMs: count,
  keeps: fc.boolean(),
};

const plainMessage = { body: text(300), priority: count, key: name, retries: count, delayMs: count };
const large = fc.record({ hash, bytes: count, ticket: name, at: few(node).map((nodes) => nodes.slice(0, 3)) });
const fence = fc.record({ name, token: count, session });
const newMessage = fc.oneof(
  fc.record(plainMessage),
  fc.record({ ...plainMessage, large }),
  fc.record({ ...plainMessage, isLine: fc.boolean() }),
);
const wake = { cards: few(fc.record({ address: name, network: name })), slots: count, members: few(node), hours: name };
const factsFields = {
  os: name,
  arch: name,
  processor: name,
  cores: count,
  memoryBytes: count,
  diskBytes: count,
  graphics: few(name),
  tags: few(text(20)),
};
const machineFacts = fc.oneof(
  fc.record(factsFields),
  fc.record({ ...factsFields, wake: fc.oneof(fc.record(wake), fc.record({ ...wake, limits })) }),
);
const messageOutcome = fc.oneof(
  variant('done'),
  variant('back'),
  variant('back', { lacksProgram: fc.boolean() }),
  variant('failed', { reason }),
);

const command = fc.oneof(
  variant('session-opened', { session, node, name, ttlMs: count, capacity }),
  variant('session-opened', { session, node, name, ttlMs: count, capacity, program }),
  variant('level-raised', { level }),
  variant('session-renewed', { session, renewal: count }),
  variant('sessions-renewed', { renewals: few(count) }),
  variant('session-expired', { session, renewal: count }),
  variant('session-closed', { session }),
  variant('capacity-changed', { session, capacity }),
  variant('machine-described', { session, facts: machineFacts }),
  variant('lock-requested', { name, session, owner: name, label: name, wait: fc.boolean() }),
  variant('lock-abandoned', { name, session, owner: name }),
  variant('locks-requested', locksRequest),
  variant('locks-requested', { ...locksRequest, ticketed: fc.boolean() }),
  variant('locks-released', { session, owner: name, names: few(name), token: count }),
  variant('lock-downgraded', { name, session, owner: name, token: count }),
  variant('lock-delay-ended', { name, since: count }),
  variant('lock-released', { name, session, token: count }),
  variant('lock-force-released', { name, expectedToken: count, by: name, reason }),
  variant('lock-force-released', { name, expectedToken: count, by: name, reason, node }),
  variant('kv-transacted', {
    by: node,
    compares: few(compare),
    thenOperations: few(operation),
    elseOperations: few(operation),
  }),
  variant('messages-put', { queue: name, by: node, messages: few(newMessage) }),
  variant('messages-put', { queue: name, by: node, messages: few(newMessage), fences: few(fence) }),
  variant('queue-purged', { queue: name, failedOnly: fc.boolean(), by: name, fences: few(fence), message: count }),
  variant('messages-retried', { queue: name, messages: or(few(count)), fences: few(fence) }),
  variant('message-wanted', { queue: name, session, owner: name }),
  variant('messages-claimed', { queue: name, session, owner: name, most: count }),
  variant('message-unwanted', { queue: name, session, owner: name }),
  variant('message-settled', { queue: name, session, message: count, token: count, outcome: messageOutcome }),
  variant('queue-purged', { queue: name, failedOnly: fc.boolean(), by: name }),
  variant('messages-retried', { queue: name, messages: or(few(count)) }),
  variant('rest-ended', { queue: name, since: count, delayMs: count }),
  variant('ranks-changed', { moves: few(fc.record({ node, band: fc.nat(4) })) }),
  variant('rank-pinned', { node, pin: fc.constantFrom('home-base', 'never', 'none'), by: name }),
  variant('job-submitted', submission),
  variant('job-submitted', { ...submission, signature: fc.tuple(hash, hash).map((halves) => halves.join('')) }),
  variant('job-submitted', { ...submission, lacking: few(node) }),
  variant('tasks-assigned', { assignments: few(assignment) }),
  variant('tasks-taken', { session, tasks: few(fc.record({ job: count, index: count, attempt: count, reason })) }),
  variant('attempts-progressed', {
    session,
    changes: few(fc.record({ ...key, state: fc.constantFrom('fetching', 'running', 'uploading') })),
  }),
  variant('attempts-finished', { session, results: few(fc.record({ ...key, outcome, outputs: or(outputs) })) }),
  variant('attempts-finished', {
    session,
    results: few(fc.record({ ...key, outcome, outputs: or(outputs), keepsLock: fc.constant(true) })),
  }),
  variant('tasks-cancelled', { job: count, indices: or(few(count)), by: name, reason }),
  variant('tasks-retried', { job: count, indices: or(few(count)), by: name }),
  variant('results-rejected', {
    job: count,
    submitter: node,
    attempts: fc.array(fc.record({ index: count, attempt: count })),
    reason: fc.string(),
  }),
  variant('results-accepted', {
    job: count,
    submitter: node,
    attempts: fc.array(fc.record({ index: count, attempt: count })),
  }),
  variant('job-lock-queued', { job: count, queued: fc.boolean() }),
  variant('job-arranged', { job: count, by: name, held: fc.boolean(), priority: or(fc.constantFrom('low', 'high')) }),
);
const request = fc.record({ client: node, sequence: count, answeredBelow: count, command });
const ballot = fc.record({ epoch: count, config: count, round: count, rank: count, voter: node });
const voters = few(fc.record({ node, incarnation: name, rank: count }));
const cuts = few(fc.record({ epoch: count, lastSlot: count }));
const config = fc.record({ epoch: count, id: count, firstSlot: count, voters, cuts });
const logged = fc.record({ request, at: number, role: fc.constantFrom(...roles) }, { requiredKeys: ['request', 'at'] });

const entry = fc.oneof(
  fc.record({ type: fc.constant('payload'), payload: logged }),
  variant('no-op'),
  variant('open', { ballot }),
  variant('stop-sign', { voters }),
);
const vote = fc.record({ slot: count, ballot, entry });
const failure = fc.oneof(
  fc.record({ code: fc.constantFrom(...failureCodes), message: reason }),
  fc.record({ code: fc.constantFrom(...failureCodes), message: reason, hint: reason }),
);

const byType: Readonly<Record<NodeMessage['type'], fc.Arbitrary<unknown>>> = {
  'pre-vote': variant('pre-vote', { attempt: count }),
  'pre-vote-answer': variant('pre-vote-answer', { attempt: count, coordinatorAlive: fc.boolean() }),
  election: variant('election', { attempt: count }),
  answer: variant('answer', { attempt: count, verdict: fc.constantFrom('fit', 'not-fit', 'coordinator-alive') }),
  prepare: variant('prepare', { ballot, fromSlot: count, leave: or(ballot) }),
  promise: variant('promise', { ballot, committed: count, votes: few(vote) }),
  refuse: variant('refuse', {
    ballot,
    reason: fc.constantFrom('lower-ballot', 'coordinator-alive', 'behind', 'stopped', 'not-a-voter'),
    promised: or(ballot),
    committed: count,
  }),
  accept: variant('accept', { ballot, firstSlot: count, entries: few(entry), committed: count }),
  accepted: variant('accepted', { ballot, firstSlot: count, lastSlot: count }),
  heartbeat: variant('heartbeat', { ballot, committed: count, beat: count, level }),
  'heartbeat-ack': variant('heartbeat-ack', {
    ballot,
    beat: count,
    committed: count,
    incarnation: name,
    seated: fc.boolean(),
  }),
  'epoch-promise': variant('epoch-promise', { epoch: count, committed: count, votes: few(vote) }),
  departing: variant('departing', { departure: or(fc.constantFrom('leave', 'shutdown', 'suspend')) }),
  'seat-kept': variant('seat-kept', {}),
  removing: variant('removing', { node }),
  'learn-request': variant('learn-request', { fromSlot: count }),
  'learn-reply': variant('learn-reply', { firstSlot: count, entries: few(entry), committed: count }),
  'snapshot-part': variant('snapshot-part', {
    slot: count,
    config,
    offsetChars: fc.nat(1_000_000),
    totalChars: fc.nat(1_000_000),
    // A chunk of text may begin or end in the middle of a surrogate pair.
    text: fc.string({ maxLength: 300, unit: 'binary' }).map((value) => value.slice(1)),
    chain: or(chain),
  }),
  'snapshot-request': variant('snapshot-request', { slot: count, offsetChars: fc.nat(1_000_000) }),
  propose: variant('propose', { requests: few(request) }),
  'read-index': variant('read-index', { attempt: count }),
  'read-index-answer': variant('read-index-answer', { attempt: count, slot: or(count) }),
  checkpoint: variant('checkpoint', { checkpoint }),
  divergence: variant('divergence', { checkpoint, settled: fc.boolean() }),
  'leases-extended': variant('leases-extended', { epoch: count, slot: count, renewals: few(count) }),
  'take-over': variant('take-over', { ballot, reason }),
  'propose-refused': variant('propose-refused', { sequences: few(count), failure, coordinator: or(node) }),
};

/** The only cast in these tests: values generated from the tables above have the shape of the core's types. */
const shaped = <Value>(arbitrary: fc.Arbitrary<unknown>): fc.Arbitrary<Value> => arbitrary as fc.Arbitrary<Value>;

export const arbitraryMessage = shaped<NodeMessage>(fc.oneof(...Object.values(byType)));
export const arbitraryRequest = shaped<Request>(request);
export const arbitraryDurableRecord = shaped<NodeDurableRecord>(
  fc.oneof(
    variant('promised', { ballot }),
    variant('accepted', { ballot, firstSlot: count, entries: few(entry) }),
    variant('learned', { firstSlot: count, entries: few(entry) }),
    variant('committed', { slot: count }),
  ),
);
export const arbitrarySnapshot = shaped<Snapshot>(
  fc.record({ slot: count, config, state: text(2_000), chain: or(chain) }),
);
