import type { JobSpec, StagedEntry, TaskItem } from '../../../../shared/domain/task.ts';
import { ledgerInputsSchema, type LedgerTask, type Run } from '../../../formats/ledger.ts';
import { readVerifyMark } from '../../../formats/verify-mark.ts';
import type { Clock } from '../../../ports/clock.ts';
import type { KeyedLog } from '../../../store/keyed-log.ts';
import type { LedgerTables, TableId } from './ledger-tables.ts';
import { keys, newRunEntries, readRuns, readTasks } from './table-entries.ts';

export type ElementKey = string | number;

/** A list that many tasks and runs share, and that is only read when needed. Null if it is no longer on record. */
export interface SharedInputs {
  readonly hash: string;
  read(): Promise<readonly StagedEntry[] | null>;
}

export interface DoneTask extends Omit<LedgerTask, 'run' | 'shared'> {
  readonly run: Run;
  readonly shared?: SharedInputs | undefined;
  /** Whether the task may be forgotten if it has no results, because its command has never run with `newOnly`. */
  readonly mayExpire: boolean;
}

export type Work = Pick<Run, 'command' | 'folder'>;

interface Element {
  readonly file?: string | undefined;
  readonly line?: string | null | undefined;
  readonly index: number;
  readonly named?: TaskItem['named'];
}

/** Returns a function that identifies a task's element, independently of its position unless the command uses that. */
export function elementKeys({ argv, outputs }: JobSpec): (element: Element) => ElementKey {
  const isNumbered = [...argv, ...outputs].some((part) => part.includes('{index}'));
  return ({ file, line, index, named: marked }) => {
    const { named } = readVerifyMark(marked);
    const isPlain = file === undefined && Object.keys(named).length === 0;
    if (isPlain && (line ?? null) === null) return index;
    if (isPlain && !isNumbered) return `=${line ?? ''}`;
    return JSON.stringify([file ?? null, line ?? null, named, isNumbered ? index : null]);
  };
}

const kinds = ['folder', 'command', 'recent'] as const;

const tableOf = (kind: TableId['kind'], { command, folder }: Work): TableId => ({
  kind,
  of: kind === 'folder' ? folder : command,
});

const kindOf = ({ results, mayExpire }: DoneTask): TableId['kind'] =>
  results !== 'discarded' && results.length > 0 ? 'folder' : mayExpire ? 'recent' : 'command';

/** Files of the same name in two folders must not displace each other from a command's table, so they get a second key. */
const keysOf = (
  kind: TableId['kind'],
  { command, folder }: Work,
  element: ElementKey,
  hasFiles: boolean,
): readonly string[] => [
  ...(kind !== 'folder' && hasFiles ? [keys.task(command, element, folder)] : []),
  keys.task(command, element),
];

/** The part of the ledger that knows the latest success of each command for each element. Methods throw on disk errors. */
export class DoneTasks {
  readonly #tables: LedgerTables;
  readonly #clock: Clock;

  constructor(tables: LedgerTables, clock: Clock) {
    this.#tables = tables;
    this.#clock = clock;
  }

  /** For each element, the successes that may count in this folder, newest first. */
  async find(
    work: Work,
    elements: readonly ElementKey[],
    hasFiles: boolean,
  ): Promise<readonly (readonly DoneTask[])[]> {
    const found = elements.map((): DoneTask[] => []);
    for (const id of kinds.map((kind) => tableOf(kind, work)))
      await this.#tables.read(id, async (table) => {
        const wanted = elements.map((element) => keysOf(id.kind, work, element, hasFiles));
        const tasks = await this.#read(id, table, wanted.flat());
        for (const [at, own] of wanted.entries()) found[at]?.push(...own.flatMap((key) => tasks.get(key) ?? []));
      });
    return found.map((tasks) => tasks.sort((one, other) => other.run.submittedAt - one.run.submittedAt));
  }

  /** Whether the command has any task without results on record. */
  async knows(command: string): Promise<boolean> {
    const has = (kind: TableId['kind']) => this.#tables.read({ kind, of: command }, () => Promise.resolve(true));
    return (await has('command')) ?? (await has('recent')) ?? false;
  }

  /** Visits at least the tasks of this command in this folder, some of them twice. */
  async forEach(work: Work, visit: (task: DoneTask) => void): Promise<void> {
    for (const id of kinds.map((kind) => tableOf(kind, work)))
      await this.#tables.read(id, async (table) => {
        for (const batch of table.keys(keys.tasksOf(work.command))) (await this.#read(id, table, batch)).forEach(visit);
      });
  }

  /** Records tasks, except where a later run is on record. They are durable only after `sync`. */
  async add(work: Work, tasks: readonly (readonly [ElementKey, DoneTask])[]): Promise<void> {
    for (const [kind, group] of Map.groupBy(tasks, ([, task]) => kindOf(task))) {
      const id = tableOf(kind, work);
      const keyed = group.flatMap(([element, task]) =>
        keysOf(kind, work, element, (task.shared ?? task.inputs ?? task.source) !== undefined).map((key) => ({
          key,
          ...task,
        })),
      );
      await this.#tables.write(id, async (table) => {
        const known = await this.#read(
          id,
          table,
          keyed.map(({ key }) => key),
        );
        const entries = newRunEntries(table, keyed);
        for (const { key, run, shared, mayExpire: _, ...task } of keyed) {
          const knownAt = known.get(key)?.run.submittedAt ?? 0;
          // A time in the future comes from a clock that was wrong.
          if (knownAt > run.submittedAt && knownAt <= this.#clock.wall()) continue;
          const list = keys.inputs(shared?.hash ?? '');
          if (shared !== undefined && !table.has(list) && !entries.has(list)) {
            const inputs = await shared.read();
            if (inputs === null) continue;
            entries.set(list, inputs);
          }
          entries.set(key, { ...task, run: run.id, shared: shared?.hash });
        }
        return entries;
      });
    }
  }

  async sync(work: Work): Promise<void> {
    for (const kind of kinds) await this.#tables.sync(tableOf(kind, work));
  }

  async #read(id: TableId, table: KeyedLog, wanted: readonly string[]): Promise<ReadonlyMap<string, DoneTask>> {
    const stored = await readTasks(table, wanted);
    const runs = await readRuns(table, stored.values());
    const readList = async (key: string): ReturnType<SharedInputs['read']> =>
      (await this.#tables.read(id, (later) => later.get([key], ledgerInputsSchema)))?.get(key) ?? null;
    const tasks = new Map<string, DoneTask>();
    for (const [key, { shared: hash, ...task }] of stored) {
      const run = runs.get(task.run);
      const shared = hash === undefined ? undefined : { hash, read: () => readList(keys.inputs(hash)) };
      if (run !== undefined) tasks.set(key, { ...task, run, shared, mayExpire: id.kind === 'recent' });
    }
    return tasks;
  }
}
