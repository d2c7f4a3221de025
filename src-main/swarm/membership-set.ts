import { createHash } from 'node:crypto';
import { fail, ok, unwrapResult, type Result } from '../../shared/domain/failure.ts';
import { compareText, type NodeId, type SwarmId, type WallTime } from '../../shared/domain/ids.ts';
import { parseJson, isObject } from '../../shared/domain/json.ts';
import type { Text } from '../../shared/language/message.ts';
import { msg } from '../../shared/language/msg.ts';
import { parseGenesis, parseMembershipRecord, swarmIdOf } from './signed-records.ts';
import type { Genesis, MembershipRecord, SignedRecord } from './signed-records.ts';
import { demotionReason, type Departures } from './departures.ts';
import { nameWithId } from './member-names.ts';
import { isLeave } from './record-ordering.ts';
import { resolveMembership, type FormerMember, type Member, type ResolvedMembership } from './resolve-membership.ts';
import { signAdmission, signRemoval, type Admission, type SignerKnowledge } from './sign-membership.ts';
import type { Signer } from './signature.ts';

export type { Member } from './resolve-membership.ts';

/**
 * The maximum number of records in a set: eight for each of the 500 members that a swarm is designed for. More are
 * refused, never dropped silently.
 */
export const membershipRecordsMax = 4_000;
/** How many grants a member may have before it can no longer rename itself, so that it cannot fill the set. */
export const grantsForRenamingMax = 16;
/** The maximum size of an encoded set; longer input is rejected without parsing. */
export const membershipBytesMax = 4 * 1_024 * 1_024;

/**
 * The membership of one swarm: a set of signed grants and revocations that only grows by union, so members converge
 * without a quorum. Records that cannot be verified are rejected, and no received input can make it throw.
 */
export class MembershipSet {
  readonly swarm: SwarmId;
  readonly genesis: Genesis;
  readonly #signedGenesis: SignedRecord;
  #records: ReadonlyMap<string, MembershipRecord> = new Map();
  #resolution: ResolvedMembership;
  #digest: string | null = null;
  #listed: readonly Member[] | null = null;
  readonly #listeners = new Set<() => void>();

  constructor(genesis: Genesis, signed: SignedRecord) {
    this.genesis = genesis;
    this.#signedGenesis = signed;
    this.swarm = swarmIdOf(signed);
    this.#resolution = resolveMembership(genesis, []);
  }

  isMember(id: NodeId): boolean {
    return this.#resolution.members.has(id);
  }

  member(id: NodeId): Member | undefined {
    return this.#resolution.members.get(id);
  }

  /** Sorted by id. */
  members(): readonly Member[] {
    this.#listed ??= [...this.#resolution.members.values()].sort((left, right) => compareText(left.id, right.id));
    return this.#listed;
  }

  /** The members that have ever had this name. */
  onceNamed(name: string): readonly Member[] {
    const isSame = (other: string): boolean => other.toLowerCase() === name.toLowerCase();
    const ids = [...this.#resolution.valid].flatMap(({ kind, body }) =>
      kind === 'grant' && isSame(body.name) ? body.member : [],
    );
    if (isSame(this.genesis.founderName)) ids.push(this.genesis.founder);
    return this.members().filter((member) => ids.includes(member.id) || nameWithId(member) === name);
  }

  formerMember(id: NodeId): FormerMember | undefined {
    return this.#resolution.former.get(id);
  }

  formerMembers(): readonly FormerMember[] {
    return [...this.#resolution.former.values()];
  }

  get departures(): Departures {
    return this.#resolution.departures;
  }

  /** The records that a former member needs to verify its removal, and none issued later. Null for anybody else. */
  removalProof(id: NodeId): string | null {
    const former = this.formerMember(id);
    return former === undefined ? null : this.encode(former.revocation.issuedAt);
  }

  /** Calls `listener` after every change of the set. Returns an unsubscribe function. */
  onChange(listener: () => void): () => void {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }

  /** Encodes the set as text for `decodeMembership` and `merge`. Equal sets have equal encodings. */
  encode(issuedUntil = Infinity): string {
    const records = [...this.#records.entries()]
      .filter(([, { body }]) => body.issuedAt <= issuedUntil)
      .sort(([left], [right]) => compareText(left, right))
      .map(([, { signed }]) => signed);
    return JSON.stringify({ version: 1, genesis: this.#signedGenesis, records });
  }

  /** A short hash that is the same for equal sets. It detects differences, but is no cryptographic proof. */
  get digest(): string {
    this.#digest ??= createHash('sha256').update(this.encode()).digest('hex').slice(0, 12);
    return this.#digest;
  }

  /**
   * Merges a set received from another member, and returns whether anything was new. Records that do not verify are
   * skipped. Fails with `malformed`, `unsupported-version`, `invitation-foreign` (another swarm) or `limit-reached`.
   */
  merge(text: string): Result<boolean> {
    const document = parseDocument(text);
    if (!document.ok) return document;
    const genesis = parseGenesis(document.value.genesis);
    if (!genesis.ok) return genesis;
    if (swarmIdOf(genesis.value.signed) !== this.swarm) {
      return fail('invitation-foreign', msg('join.foreignMembershipList'));
    }
    return this.#add(document.value.records);
  }

  /**
   * Signs and adds a grant that supersedes the machine's known grants and all its revocations. Fails with
   * `not-authorised` or `limit-reached`.
   */
  grant(signer: Signer, options: Admission): Result<null> {
    if (this.member(signer.id)?.role !== 'admin') return notAdmin(msg('join.admitMembers'));
    const { member, role, now } = options;
    // A grant of a lesser role does not demote an admin by itself, so revoke first. Both records are added at once, or
    // the machine would see itself removed.
    const isDemotion = role !== 'admin' && this.member(member)?.role === 'admin';
    const removal = isDemotion ? signRemoval(signer, this.#known, { member, reason: demotionReason, now }) : [];
    const removed = removal.map((signed) => unwrapResult(parseMembershipRecord(this.swarm, signed)));
    const { records, valid } = this.#known;
    const known = { ...this.#known, records: [...records, ...removed], valid: new Set([...valid, ...removed]) };
    return this.#addOwn([...removal, ...signAdmission(signer, known, options)]);
  }

  /**
   * Signs and adds a grant for a name that a member has asked for. It repeats the serial of the grant in force and wins by its
   * date, so it cannot undo a change of role that this admin has not seen yet. Fails with `not-authorised`, `not-found` or
   * `limit-reached`.
   */
  rename(signer: Signer, options: Pick<Admission, 'member' | 'name' | 'now'>): Result<null> {
    if (this.member(signer.id)?.role !== 'admin') return notAdmin(msg('join.admitMembers'));
    const { member } = options;
    const role = this.member(member)?.role;
    if (role === undefined) return fail('not-found', msg('join.notAMember', { member }));
    const grants = [...this.#resolution.valid].filter(({ kind, body }) => kind === 'grant' && body.member === member);
    if (grants.length >= grantsForRenamingMax)
      return fail('limit-reached', msg('swarm.renamedTooOften'), msg('swarm.askAdminToRename'));
    const serial = Math.max(1, ...grants.map(({ body }) => body.serial));
    return this.#addOwn(signAdmission(signer, this.#known, { ...options, role }, serial));
  }

  /** Signs and adds a revocation; a member may always revoke itself. Fails with `not-authorised`, `not-found` or `limit-reached`. */
  revoke(
    signer: Signer,
    options: { readonly member: NodeId; readonly reason: string; readonly now: WallTime },
  ): Result<null> {
    const { member } = options;
    if (this.member(signer.id)?.role !== 'admin' && signer.id !== member) return notAdmin(msg('join.removeMembers'));
    if (!this.isMember(member)) return fail('not-found', msg('join.notAMember', { member }));
    return this.#addOwn(signRemoval(signer, this.#known, options));
  }

  get #known(): SignerKnowledge {
    return { swarm: this.swarm, genesis: this.genesis, records: [...this.#records.values()], ...this.#resolution };
  }

  #addOwn(signed: readonly SignedRecord[]): Result<null> {
    const added = this.#add(signed);
    if (!added.ok) return added;
    return added.value ? ok(null) : fail('internal', msg('join.recordFailedCheck'));
  }

  #add(values: readonly unknown[]): Result<boolean> {
    const candidate = new Map(this.#records);
    for (const value of values) {
      if (isKnown(value, candidate)) continue;
      const record = parseMembershipRecord(this.swarm, value);
      if (record.ok) candidate.set(keyOf(record.value.signed), record.value);
    }
    if (candidate.size === this.#records.size) return ok(false);
    const resolution = resolveMembership(this.genesis, [...candidate.values()]);
    const { supported, valid } = resolution;
    // When the set is full, void records are dropped, so that a removed admin cannot fill the set to keep its own
    // revocation out.
    const isFull = supported.length > membershipRecordsMax;
    const kept = isFull ? supported.filter((record) => valid.has(record) || isLeave(record)) : supported;
    if (kept.length > membershipRecordsMax) {
      return fail(
        'limit-reached',
        msg('join.membershipListFull', { max: String(membershipRecordsMax) }),
        msg('join.createNewSwarm'),
      );
    }
    const records = new Map(kept.map((record) => [keyOf(record.signed), record]));
    // A leave record can replace an earlier one, so an equal size does not mean an equal set.
    if (records.size === this.#records.size && [...records.keys()].every((key) => this.#records.has(key)))
      return ok(false);
    this.#records = records;
    this.#resolution = resolution;
    this.#digest = null;
    this.#listed = null;
    for (const listener of [...this.#listeners]) listener();
    return ok(true);
  }
}

/** Decodes a set from its text. Fails like `merge`. */
export function decodeMembership(text: string): Result<MembershipSet> {
  const document = parseDocument(text);
  if (!document.ok) return document;
  const parsed = parseGenesis(document.value.genesis);
  if (!parsed.ok) return parsed;
  const set = new MembershipSet(parsed.value.genesis, parsed.value.signed);
  const merged = set.merge(text);
  return merged.ok ? ok(set) : merged;
}

function parseDocument(text: string): Result<{ readonly genesis: unknown; readonly records: readonly unknown[] }> {
  const document = text.length <= membershipBytesMax ? parseJson(text) : null;
  if (!isObject(document) || !Array.isArray(document['records']))
    return fail('malformed', msg('join.notAMembershipList'));
  if (document['version'] !== 1) {
    return fail('unsupported-version', msg('join.unknownMembershipVersion'), msg('join.updateThisMachine'));
  }
  const records: readonly unknown[] = document['records'];
  // Each record costs a signature check: bound the work before starting it.
  if (records.length > membershipRecordsMax)
    return fail('limit-reached', msg('join.membershipListTooLong', { max: String(membershipRecordsMax) }));
  return ok({ genesis: document['genesis'], records });
}

const keyOf = (signed: SignedRecord): string => `${signed.text}\n${signed.signature}`;

const isKnown = (value: unknown, records: ReadonlyMap<string, MembershipRecord>): boolean =>
  isObject(value) &&
  typeof value['text'] === 'string' &&
  typeof value['signature'] === 'string' &&
  records.has(`${value['text']}\n${value['signature']}`);

const notAdmin = (what: Text): Result<never> =>
  fail('not-authorised', msg('join.notAnAdmin', { what }), msg('join.askAdmin'));
