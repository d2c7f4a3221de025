import type { Mutant } from './mutant.ts';

/** Mutants of what happens to the seat and the locks of a machine that stops, sleeps or is removed. */
export const departureMutants: readonly Mutant[] = [
  {
    name: 'departure-shrinks-voters',
    fault: 'one orderly stop makes one voter of three',
    file: 'src-main/core/membership/voter-selection.ts',
    original: 'const returning = anchor === null ?',
    mutated: 'const returning = anchor === undefined ?',
    seedsMax: 300,
  },
  {
    name: 'last-departure-keeps-seat',
    fault: 'a voter keeps its seat although its departure ends the majority',
    file: 'src-main/core/membership/voter-selection.ts',
    original: 'sets.findLast((voters) => hasStayingMajority(input, voters)) ?? seats',
    mutated: 'sets.at(-1) ?? seats',
    seedsMax: 300,
  },
  {
    name: 'shrinks-without-quorum',
    fault: 'a coordinator that has lost its majority proposes to vote alone, which is chosen once a voter is back',
    file: 'src-main/core/membership/voter-selection.ts',
    original: 'return hasQuorum && ',
    mutated: 'return ',
    seedsMax: 300,
  },
  {
    name: 'departs-unasked',
    fault: 'a voter that stops does not wait for the answer, so two that stop together end the majority',
    file: 'src-main/core/node/coordinator-loop.ts',
    original: '    this.#isSeatKept = false;\n    this.#announceDeparture(now);',
    mutated: '    this.#isSeatKept = true;\n    this.#announceDeparture(now);',
    seedsMax: 300,
  },
  {
    name: 'kept-seat-not-answered',
    fault: 'a voter that keeps its seat waits for a replacement that never comes',
    file: 'src-main/core/node/coordinator-loop.ts',
    original: "send(node, { type: 'seat-kept' });",
    mutated: 'return;',
    seedsMax: 300,
  },
  {
    name: 'former-member-keeps-locks',
    fault: 'the locks of a removed machine are never released',
    file: 'src-main/core/node/pending-slot-timers.ts',
    original: 'if (!isGone(node)) return [];',
    mutated: 'return [];',
    seedsMax: 300,
  },
  {
    name: 'absent-member-loses-locks',
    fault: 'a machine that is only off loses the locks that outlive its session',
    file: 'src-main/core/node/pending-slot-timers.ts',
    original: '!members.has(node) && ',
    mutated: '',
    seedsMax: 300,
  },
  {
    name: 'former-member-takes-readers-along',
    fault: 'releasing a removed reader also releases those that share its token',
    file: 'src-main/core/node/pending-slot-timers.ts',
    original: '...(isShared ? { node } : {})',
    mutated: '',
    seedsMax: 300,
  },
];
