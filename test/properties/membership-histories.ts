import fc from '../seeded-check.ts';
import { unwrapResult } from '../../shared/domain/failure.ts';
import { nodeId, wallTime, type NodeId } from '../../shared/domain/ids.ts';
import type { Role } from '../../shared/domain/member.ts';
import { decodeMembership, MembershipSet } from '../../src-main/swarm/membership-set.ts';
import type { SignedRecord } from '../../src-main/swarm/signed-records.ts';
import { foundSwarm } from '../../src-main/swarm/membership-file.ts';
import { ReleasedMembership } from '../fixtures/released-membership.ts';
import { createSigner } from '../unit/swarm/signers.ts';

const signers = Array.from({ length: 6 }, createSigner);
export const machineCount = signers.length;
const numberOf = new Map(signers.map(({ id }, number) => [id, number]));

/** `by` and `whom` count among those who can do it and to whom it can be done, as the list of `by` has them. */
export interface Step {
  readonly do: 'admit' | 'remove' | 'leave' | 'meet';
  readonly by: number;
  readonly whom: number;
  readonly role: Role;
  readonly now: number;
}

/** Somebody's word, and all that its machine knew when it signed. */
export interface Deed {
  readonly do: 'admit' | 'remove';
  readonly by: number;
  readonly whom: number;
  readonly role: Role;
  readonly text: string;
  readonly known: ReadonlySet<string>;
}

const anyOf = fc.nat(59);
export const steps = fc.array(
  fc.record<Step>({
    do: fc.constantFrom('admit', 'admit', 'admit', 'remove', 'remove', 'meet', 'meet', 'meet', 'leave'),
    by: anyOf,
    whom: anyOf,
    role: fc.constantFrom('admin', 'admin', 'worker'),
    /** Clocks that are right, behind, far ahead, or nonsense. */
    now: fc.oneof(fc.nat(5_000), fc.constantFrom(0, 2 ** 45, 2 ** 52, 2 ** 53 - 1)),
  }),
  { minLength: 10, maxLength: 50, size: 'max' },
);

const idOf = (machine: number): NodeId => signers[machine]?.id ?? nodeId('');
const pick = (among: readonly number[], at: number): number | undefined => among[at % among.length];
const recordsIn = (text: string): readonly SignedRecord[] =>
  (JSON.parse(text) as { records: readonly SignedRecord[] }).records;

/**
 * Machines that each keep a list of their own and sign by it, whatever the others know meanwhile. Number 0 founded the
 * swarm. `released` says which of them run the program of the first release.
 */
export class Partitioned {
  readonly lists: readonly (MembershipSet | ReleasedMembership)[];
  readonly deeds: Deed[] = [];

  constructor(released: (machine: number) => boolean = () => false) {
    const founder = signers[0] ?? createSigner();
    const founded = unwrapResult(foundSwarm(founder, { name: 'home', founderName: '0', now: wallTime(1_000) }));
    const { genesis } = JSON.parse(founded.encode()) as { genesis: SignedRecord };
    this.lists = signers.map((_, number) =>
      released(number) ? new ReleasedMembership(founded.genesis, genesis) : new MembershipSet(founded.genesis, genesis),
    );
  }

  take(step: Step): void {
    const all = signers.map((_, number) => number);
    const roleOf = (of: number, machine = of): Role | undefined => this.#listOf(of).member(idOf(machine))?.role;
    const by = pick(
      all.filter((number) => {
        const held = roleOf(number);
        return step.do === 'meet' || (step.do === 'leave' ? held !== undefined : held === 'admin');
      }),
      step.by,
    );
    if (by === undefined) return;
    if (step.do === 'leave') return this.#sign(step, by, by);
    const whom = pick(
      all.filter(
        (number) =>
          number !== by && (step.do === 'meet' || (step.do === 'admit') !== (roleOf(by, number) !== undefined)),
      ),
      step.whom,
    );
    if (whom === undefined) return;
    if (step.do !== 'meet') return this.#sign(step, by, whom);
    const one = this.#listOf(by);
    const other = this.#listOf(whom);
    one.merge(other.encode());
    other.merge(one.encode());
  }

  #sign(step: Step, by: number, whom: number): void {
    const list = this.#listOf(by);
    const known = new Set(recordsIn(list.encode()).map(({ text }) => text));
    const [signer] = signers.slice(by);
    if (signer === undefined) return;
    const member = idOf(whom);
    const now = wallTime(step.now);
    const done =
      step.do === 'admit'
        ? list.grant(signer, { member, name: String(whom), role: step.role, now })
        : list.revoke(signer, { member, reason: 'x', now });
    if (!done.ok) return;
    const text = recordsIn(list.encode()).find((record) => !known.has(record.text))?.text ?? '';
    this.deeds.push({ do: step.do === 'admit' ? 'admit' : 'remove', by, whom, role: step.role, text, known });
    // Whoever is let in takes the list with it.
    if (step.do === 'admit') this.#listOf(whom).merge(list.encode());
  }

  /** All lists as one text, as it was never on any one machine. */
  everything(): { readonly genesis: SignedRecord; readonly records: readonly SignedRecord[] } {
    const { genesis } = JSON.parse(this.#listOf(0).encode()) as { genesis: SignedRecord };
    const records = this.lists.flatMap((list) => recordsIn(list.encode()));
    return { genesis, records: [...new Map(records.map((record) => [record.text, record])).values()] };
  }

  #listOf(machine: number): MembershipSet | ReleasedMembership {
    const list = this.lists[machine];
    if (list === undefined) throw new Error('there is no such machine');
    return list;
  }
}

export const membersOf = (list: MembershipSet | ReleasedMembership): readonly string[] =>
  list
    .members()
    .map(({ id, role }) => `${String(numberOf.get(id))} ${role}`)
    .sort();

export const decode = (document: {
  readonly genesis: SignedRecord;
  readonly records: readonly SignedRecord[];
}): MembershipSet => unwrapResult(decodeMembership(JSON.stringify({ version: 1, ...document })));
