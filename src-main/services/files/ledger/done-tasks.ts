import type { JobSpec, StagedEntry, TaskItem } from '../../../../shared/domain/task.ts';
import {
  ledgerInputsSchema,
  observationsSchema,
  type LedgerTask,
  type Observation,
  type Run,
} from '../../../formats/ledger.ts';
import { readVerifyMark } from '../../../formats/verify-mark.ts';
import type { KeyedLog } from '../../../store/keyed-log.ts';
import type { Ordinals } from '../../../store/ordinals.ts';
import type { LedgerTables, TableId } from './ledger-tables.ts';
import { newestRunFirst, orderOf } from './runs.ts';
import { keys, newRunEntries, readRuns, readTasks } from './table-entries.ts';

/** Identifies a task's *element*: the file, line or row that it was run for, or else its index. */
export type ElementKey = string | number;

/** The list of inputs that all tasks of a job share. It is stored once and read on demand; `read` gives null if it has been deleted. */
export interface SharedInputs {
  readonly hash: string;
  read(): Promise<readonly StagedEntry[] | null>;
}

/** Observations that tasks may share. Like `SharedInputs`, they are stored once. */
export interface ObservationSet {
  readonly hash: string;
  read(): Promise<readonly Observation[] | null>;
}

export interface DoneTask extends Omit<LedgerTask, 'run' | 'shared' | 'observed'> {
  readonly run: Run;
  readonly shared?: SharedInputs | undefined;
  readonly observed?: readonly ObservationSet[] | 'unknown' | undefined;
  /** Whether the task may be forgotten if it has no results, because its command has never run with `newOnly`. */
  readonly mayExpire: boolean;
}

/** A command, by its hash, together with the folder that its results go to. */
export type Work = Pick<Run, 'command' | 'folder'>;

interface Element {
  readonly file?: string | undefined;
  readonly line?: string | null | undefined;
  readonly index: number;
  readonly named?: TaskItem['named'];
}

/** Returns a function that identifies a task's element, independently of its position unless the command uses that. */
export function elementKeys({ argv, outputs }: JobSpec): (element: Element) => ElementKey {
  const usesIndex = [...argv, ...outputs].some((part) => part.includes('{index}'));
  return ({ file, line, index, named: marked }) => {
    const { named } = readVerifyMark(marked);
    const isPlain = file === undefined && Object.keys(named).length === 0;
    if (isPlain && (line ?? null) === null) return index;
    if (isPlain && !usesIndex) return `=${line ?? ''}`;
    return JSON.stringify([file ?? null, line ?? null, named, usesIndex ? index : null]);
  };
}

const tableKinds = ['folder', 'command', 'recent'] as const;

const tableOf = (kind: TableId['kind'], { command, folder }: Work): TableId => ({
  kind,
  of: kind === 'folder' ? folder : command,
});

/** The kind of table that a task is recorded in. See `TableId`. */
function kindOf({ results, mayExpire }: DoneTask): TableId['kind'] {
  if (results !== 'discarded' && results.length > 0) return 'folder';
  return mayExpire ? 'recent' : 'command';
}

/**
 * The keys of a task's entry. A command's table serves all folders, so a task with input files also gets a key with its folder. Otherwise
 * files of the same name in two folders would displace each other.
 */
const keysOf = (
  kind: TableId['kind'],
  { command, folder }: Work,
  element: ElementKey,
  hasFiles: boolean,
): readonly string[] => [
  ...(kind !== 'folder' && hasFiles ? [keys.task(command, element, folder)] : []),
  keys.task(command, element),
];

/**
 * The part of the ledger that records the latest success of each command for each element. Submission uses it to skip tasks that are up
 * to date. Methods throw on disk errors.
 */
export class DoneTasks {
  readonly #tables: LedgerTables;
  readonly #ordinals: Ordinals;

  constructor(tables: LedgerTables, ordinals: Ordinals) {
    this.#tables = tables;
    this.#ordinals = ordinals;
  }

  /** For each element, the recorded successes that may apply to this folder, newest first. */
  async find(
    work: Work,
    elements: readonly ElementKey[],
    hasFiles: boolean,
  ): Promise<readonly (readonly DoneTask[])[]> {
    const found = elements.map((): DoneTask[] => []);
    for (const id of tableKinds.map((kind) => tableOf(kind, work)))
      await this.#tables.read(id, async (table) => {
        const keysByElement = elements.map((element) => keysOf(id.kind, work, element, hasFiles));
        const tasks = await this.#read(id, table, keysByElement.flat());
        for (const [index, taskKeys] of keysByElement.entries())
          found[index]?.push(...taskKeys.flatMap((key) => tasks.get(key) ?? []));
      });
    return found.map((tasks) => tasks.sort(newestRunFirst));
  }

  /** Whether the command has any task without results on record. */
  async hasTasksOf(command: string): Promise<boolean> {
    const has = (kind: TableId['kind']) => this.#tables.read({ kind, of: command }, () => Promise.resolve(true));
    return (await has('command')) ?? (await has('recent')) ?? false;
  }

  /** Visits every task of this command in this folder. It may also visit other tasks, and some tasks twice. */
  async forEach(work: Work, visit: (task: DoneTask) => void): Promise<void> {
    for (const id of tableKinds.map((kind) => tableOf(kind, work)))
      await this.#tables.read(id, async (table) => {
        for (const batch of table.keys(keys.tasksOf(work.command))) {
          const tasks = await this.#read(id, table, batch);
          tasks.forEach(visit);
        }
      });
  }

  /** Records tasks, except where a later run is on record. They are durable only after `sync`. */
  async add(work: Work, tasks: readonly (readonly [ElementKey, DoneTask])[]): Promise<void> {
    for (const [kind, group] of Map.groupBy(tasks, ([, task]) => kindOf(task))) {
      const id = tableOf(kind, work);
      const keyed = group.flatMap(([element, task]) => {
        const hasFiles = (task.shared ?? task.inputs ?? task.source) !== undefined;
        return keysOf(kind, work, element, hasFiles).map((key) => ({ key, ...task }));
      });
      await this.#tables.write(id, async (table) => {
        const taskKeys = keyed.map(({ key }) => key);
        const recorded = await this.#read(id, table, taskKeys);
        const entries = newRunEntries(table, keyed);
        const latestOrder = await this.#ordinals.latest();
        for (const { key, run, shared, observed, mayExpire: _, ...task } of keyed) {
          const recordedRun = recorded.get(key)?.run;
          const recordedOrder = recordedRun === undefined ? 0 : orderOf(recordedRun);
          // An order that has not been given out yet is a time from a wrong clock, and must not block newer entries.
          if (recordedOrder > orderOf(run) && recordedOrder <= latestOrder) continue;

          const inputsKey = keys.inputs(shared?.hash ?? '');
          if (shared !== undefined && !table.has(inputsKey) && !entries.has(inputsKey)) {
            const inputs = await shared.read();
            if (inputs === null) continue;
            entries.set(inputsKey, inputs);
          }
          const hashes = typeof observed === 'object' ? await addSets(observed, table, entries) : observed;
          entries.set(key, { ...task, run: run.id, shared: shared?.hash, observed: hashes });
        }
        return entries;
      });
    }
  }

  async sync(work: Work): Promise<void> {
    for (const kind of tableKinds) await this.#tables.sync(tableOf(kind, work));
  }

  async #read(id: TableId, table: KeyedLog, wanted: readonly string[]): Promise<ReadonlyMap<string, DoneTask>> {
    const stored = await readTasks(table, wanted);
    const runs = await readRuns(table, stored.values());
    const readList = async (key: string): ReturnType<SharedInputs['read']> =>
      (await this.#tables.read(id, (current) => current.get([key], ledgerInputsSchema)))?.get(key) ?? null;
    const setOf = (hash: string): ObservationSet => {
      const key = keys.observations(hash);
      const find = (current: KeyedLog) => current.get([key], observationsSchema);
      return { hash, read: async () => (await this.#tables.read(id, find))?.get(key) ?? null };
    };
    const tasks = new Map<string, DoneTask>();
    for (const [key, { shared: hash, observed: hashes, ...task }] of stored) {
      const run = runs.get(task.run);
      const shared = hash === undefined ? undefined : { hash, read: () => readList(keys.inputs(hash)) };
      const observed = typeof hashes === 'object' ? hashes.map(setOf) : hashes;
      if (run !== undefined) tasks.set(key, { ...task, run, shared, observed, mayExpire: id.kind === 'recent' });
    }
    return tasks;
  }
}

/** Adds the sets that the table lacks to `entries`, and returns the value for the task's entry. */
async function addSets(
  sets: readonly ObservationSet[],
  table: KeyedLog,
  entries: Map<string, unknown>,
): Promise<LedgerTask['observed']> {
  for (const set of sets) {
    const key = keys.observations(set.hash);
    if (table.has(key) || entries.has(key)) continue;
    const observations = await set.read();
    if (observations === null) return 'unknown';
    entries.set(key, observations);
  }
  return sets.map(({ hash }) => hash);
}
