import type { Mutant } from './mutant.ts';

const inBudget = { file: 'src-main/core/tasks/memory/memory-budget.ts', simulation: 'load', seedsMax: 30 } as const;

/** Mutants of the rule that a machine is never overloaded. */
export const memoryMutants: readonly Mutant[] = [
  {
    ...inBudget,
    name: 'memory-ignores-growth',
    fault: 'running tasks count with what they use now, not with what they will use',
    original: 'return this.settledBytes(claim) ?? this.#plannedBytes(claim, budgetBytes);',
    mutated: 'return bytes;',
  },
  {
    ...inBudget,
    name: 'memory-ignores-owner',
    fault: 'tasks may use the memory of the owner’s programs',
    original: 'Math.min(...this.#poolBytes)',
    mutated: 'this.#machine.totalBytes',
  },
  {
    ...inBudget,
    name: 'memory-never-requeues',
    fault: 'pressure is left to the system',
    original: 'if (!isNeeded && !isDoomed) break;',
    mutated: 'break;',
  },
  {
    ...inBudget,
    name: 'memory-requeues-oldest',
    fault: 'the task that has done the most work is stopped first',
    original: '.reverse()',
    mutated: '',
  },
  {
    ...inBudget,
    name: 'memory-requeue-fails-task',
    fault: 'a task that is stopped for memory fails',
    file: 'src-main/services/jobs/run/resources/memory-governor.ts',
    original: 'const fails = !mayPreempt ||',
    mutated: 'const fails = true ||',
  },
];
