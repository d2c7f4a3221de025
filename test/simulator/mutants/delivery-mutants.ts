import type { Mutant } from './mutant.ts';

const inDelivery = { file: 'src-main/core/delivery/job-delivery.ts', simulation: 'delivery', seedsMax: 500 } as const;

/** Mutants of the delivery of results. */
export const deliveryMutants: readonly Mutant[] = [
  {
    ...inDelivery,
    name: 'delivery-places-twice',
    fault: 'a repeated event queues a result again',
    original: 'if (!this.#isUnlocated(name)) return;',
    mutated: '',
  },
  {
    ...inDelivery,
    name: 'delivery-never-retries',
    fault: 'an unwritable result is not tried again',
    original: "if (timer !== 'retry') return;",
    mutated: 'return;',
  },
  {
    ...inDelivery,
    name: 'delivery-misses-join',
    fault: 'a piece waits for a join that ended during its placement',
    original: 'placement.isStale = true',
    mutated: 'placement.isStale = false',
  },
  {
    ...inDelivery,
    name: 'delivery-drops-silently',
    fault: 'an evicted job takes its results along without a word',
    original: 'isEvicted && results > 0',
    mutated: 'false',
  },
  {
    ...inDelivery,
    name: 'delivery-done-while-placing',
    fault: 'a result counts as delivered once its placement starts',
    original: 'this.#results.count(...pendingStates)',
    mutated: 'this.#results.count(...pendingStates) - this.#placements.size',
  },
  {
    ...inDelivery,
    name: 'delivery-done-before-record',
    fault: 'nothing is pending until the record has been read',
    original: "this.#outstanding.add('record');",
    mutated: '',
  },
  {
    ...inDelivery,
    name: 'delivery-ignores-full-disk',
    fault: 'a full disk does not hold the job',
    original: " || this.#reasons.has('no-space')",
    mutated: '',
  },
  {
    ...inDelivery,
    name: 'delivery-ignores-missing-folder',
    fault: 'a missing folder does not hold the job',
    original: "this.#reasons.has('no-folder') || ",
    mutated: '',
  },
  {
    ...inDelivery,
    name: 'delivery-unbounded-backlog',
    fault: 'results pile up behind a slow or unwritable folder',
    original: 'isBacklog && this.#results.bytes > bytes',
    mutated: 'false',
  },
  {
    ...inDelivery,
    name: 'delivery-subfolder-holds-job',
    fault: 'one unwritable subfolder stops all tasks',
    original: 'if (isFolderUnusable ||',
    mutated: 'if (this.#reasons.size > 0 ||',
  },
  {
    ...inDelivery,
    name: 'delivery-forgets-hold',
    fault: 'after a restart the hold is taken for a user’s',
    original: "if (input.ownsHold) this.#hold = 'owned';",
    mutated: '',
  },
  {
    ...inDelivery,
    name: 'delivery-releases-early',
    fault: 'a restart releases the job before its results have been tried',
    original: ' && isSettled',
    mutated: '',
  },
  {
    ...inDelivery,
    name: 'delivery-releases-users-hold',
    fault: 'a user’s hold ends when the folder works again',
    original: "this.#hold = 'taken-over';",
    mutated: 'return;',
  },
];
