import type { Mutant } from './mutant.ts';

/** Mutants of the renewals that extend a lease without a log entry. */
export const leaseMutants: readonly Mutant[] = [
  {
    name: 'extended-without-quorum',
    fault: 'a deposed coordinator acknowledges a renewal',
    file: 'src-main/core/node/lease-extender.ts',
    original: 'if (confirmedBeat <= afterBeat) continue;',
    mutated: '',
    seedsMax: 600,
  },
  {
    name: 'extension-not-counted',
    fault: 'a renewal is acknowledged, but the lease still counts from the last logged one',
    file: 'src-main/core/node/coordinator-monitor.ts',
    original: 'watched.since = now;',
    mutated: '',
    seedsMax: 50,
  },
  {
    name: 'extended-after-expiry',
    fault: 'a lease is extended although its expiry has been proposed',
    file: 'src-main/core/node/coordinator-monitor.ts',
    original: 'watched.isInherited || watched.expiryProposedAt !== null',
    mutated: 'watched.isInherited',
    seedsMax: 600,
  },
  {
    name: 'inherited-lease-extended',
    fault: 'a lease is extended although an earlier coordinator may have proposed its expiry',
    file: 'src-main/core/node/coordinator-monitor.ts',
    original: 'isInherited: known === undefined',
    mutated: 'isInherited: false',
    seedsMax: 600,
  },
  {
    name: 'extended-while-behind',
    fault: 'a machine trusts an extension before it has applied the entries that precede it',
    file: 'src-main/core/node/extended-leases.ts',
    original: 'message?.slot !== slot ||',
    mutated: 'message === null ||',
    seedsMax: 50,
  },
  {
    name: 'extended-before-level',
    fault: 'renewals stay out of the log while older versions wait for their entries',
    file: 'src-main/core/node/lease-extender.ts',
    original: '!this.#options.state().levels.isBelowBase',
    mutated: 'true',
    seedsMax: 100,
  },
];
