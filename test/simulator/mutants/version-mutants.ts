import type { Mutant } from './mutant.ts';

/** Mutants that break compatibility between versions in one swarm. */
export const versionMutants: readonly Mutant[] = [
  {
    name: 'level-raised-by-majority',
    fault: 'the level rises once most members support it',
    file: 'src-main/core/node/level-gate.ts',
    original: '[...view.members].map((node) => levelSupportedBy(node, view))',
    mutated: '[...view.members].map((node) => levelSupportedBy(node, view)).sort().slice(view.members.size >> 1)',
    seedsMax: 50,
  },
  {
    name: 'gated-entry-proposed-early',
    fault: 'what a level brought goes into the log before that level is reached',
    file: 'src-main/core/node/level-gate.ts',
    original: '  if (level <= view.state.levels.level) return null;',
    mutated: '  if (level <= view.state.levels.level + 2) return null;',
    seedsMax: 50,
  },
  {
    name: 'too-old-goes-on',
    fault: 'a machine goes on though the log has come to a level that its program does not understand',
    file: 'src-main/core/node/replicated-state.ts',
    original: '    if (level > this.#supports) this.#outdated ??=',
    mutated: '    if (level > this.#supports + 99) this.#outdated ??=',
    seedsMax: 300,
  },
  {
    name: 'level-left-out-of-snapshot',
    fault: 'the level does not survive a snapshot',
    file: 'src-main/core/state-machine/snapshot.ts',
    original: 'levels: state.levels.toSnapshot(),',
    mutated: 'levels: new LevelTable().toSnapshot(),',
    seedsMax: 100,
  },
];
