/** Generates random jobs for the model. A command is a list of operations on a `Tree`, so the result of running it locally is known. */
import { posix } from 'node:path';
import type { Random } from '../../src-main/core/machine/random.ts';
import { parentsOf } from '../../src-main/services/files/paths/relative-paths.ts';
import { chance, pick } from '../simulator/random-streams.ts';
import { filesIn, isBelow, type Tree, type TreeEntry } from './tree.ts';
import { longAgo } from './user.ts';

export interface Operation {
  readonly text: string;
  run(tree: Tree): void;
}

export interface GeneratedTask {
  readonly ownInputs: readonly string[];
  readonly operations: readonly Operation[];
  readonly hasFailed: boolean;
}

export interface GeneratedJob {
  /** A project sends everything but ignored files, `files` only some, and `named` returns only what `--output` names. */
  readonly form: 'project' | 'files' | 'named';
  readonly command: string;
  readonly sharedInputs: readonly string[];
  readonly tasks: readonly GeneratedTask[];
  readonly apply: boolean;
  /** A release up to 0.8 has stored the job. */
  readonly isEarlier: boolean;
  readonly overwrite: boolean;
  /** The inputs were read in another folder, as with `--into`. */
  readonly isSentFromElsewhere: boolean;
  readonly namesOutsideFolder: boolean;
  /** The job has this lock, but its tasks get the files of the submission. */
  readonly lock?: string;
  /** Files that the command is known to append to. */
  readonly appendsTo: readonly string[];
}

const newNames = [
  'out.txt',
  'out.txt',
  'docs/out.txt',
  'build/x.txt',
  'build/deep/y.txt',
  'run.log',
  '.profile',
  '.profile',
  'photos',
];

export class JobGenerator {
  readonly #random: Random;
  #count = 0;

  constructor(random: Random) {
    this.#random = random;
  }

  generate(folder: Tree): GeneratedJob {
    const form = this.#pick(['project', 'project', 'files', 'named'] as const);
    // A project may ignore a file that the user has saved, which its command then writes without having been sent it.
    const saved = filesIn(folder).filter((name) => (folder.get(name)?.modifiedMs ?? 0) > longAgo + 86_400_000);
    const ignored = form === 'project' && saved.length > 0 && this.#chance(0.2) ? this.#pick(saved) : undefined;
    const sent = [...folder.keys()].filter(
      (name) => name !== ignored && folder.get(name)?.type === 'file' && this.#chance(form === 'project' ? 0.9 : 0.7),
    );
    const taskCount = this.#pick([1, 1, 1, 2, 3]);
    const isEachFile = form !== 'project' && taskCount > 1 && this.#chance(0.5);
    const folders = [...folder.keys()].filter((name) => folder.get(name)?.type === 'folder');
    // Tasks that read each other's files would not give the local result under any rules.
    const shares = Array.from({ length: taskCount }, (_, task) =>
      sent.filter((_name, index) => index % taskCount === task),
    );
    const common = taskCount > 1 && this.#chance(0.5) ? this.#commonOperation(folder, isEachFile ? [] : sent) : null;
    const tasks = shares.map((share, index) => ({
      ownInputs: isEachFile ? share : [],
      operations: common?.(index) ?? this.#operations(folder, share, taskCount === 1, form),
      hasFailed: this.#chance(0.1),
    }));
    if (ignored !== undefined && taskCount === 1)
      tasks[0]!.operations = [this.#write(ignored), ...tasks[0]!.operations];
    const appendsTo = tasks.some(({ operations }) => operations.some(({ text }) => text === 'append to run.log'));
    return {
      form,
      tasks,
      command: this.#pick(['make', 'make', 'convert']),
      sharedInputs: isEachFile ? [] : [...(form === 'project' ? folders : parentsOf(sent)), ...sent],
      apply: this.#chance(0.65),
      isEarlier: !this.#chance(0.75),
      overwrite: this.#chance(0.2),
      isSentFromElsewhere: form === 'files' && this.#chance(0.25),
      namesOutsideFolder: this.#chance(0.1),
      appendsTo: appendsTo && this.#chance(0.7) ? ['run.log'] : [],
    };
  }

  /** Picks an operation that every task performs, on the same or related files, so that the tasks conflict. */
  #commonOperation(folder: Tree, sent: readonly string[]): (task: number) => readonly Operation[] {
    const twins = sent.filter((name) => name.endsWith('twin.txt'));
    const file = sent.length > 0 ? this.#pick(sent) : 'out.txt';
    return this.#pick<(task: number) => readonly Operation[]>([
      () => [this.#write(file)],
      () => [this.#write('out.txt')],
      () => [this.#append('run.log')],
      () => [this.#append('run.log'), this.#append('run.log')],
      (task) => [this.#append('run.log'), this.#write(`out${task}.txt`)],
      () => [this.#append(file)],
      (task) => [remove(twins[task % 2] ?? 'nothing')],
      (task) => [rename(sent[task] ?? 'nothing', folder.has('same.txt') ? 'other.txt' : 'same.txt')],
    ]);
  }

  #operations(folder: Tree, files: readonly string[], isAlone: boolean, form: GeneratedJob['form']): Operation[] {
    const file = (): string => (files.length > 0 ? this.#pick(files) : 'nothing');
    const fresh = (): string => `${this.#pick(['', '', 'docs/', 'new/', 'new/sub/'])}n${this.#count++}.txt`;
    const unsent = (): string => this.#pick(isAlone ? [...newNames, ...filesIn(folder)] : [fresh()]);
    const choices: (() => Operation[])[] = [
      () => [this.#write(file())],
      () => [this.#write(file()), this.#write(file())],
      () => [this.#write(unsent())],
      () => [this.#write(isAlone ? this.#pick(newNames) : fresh())],
      () => [this.#append(file())],
      () => [remove(file())],
      () => [rename(file(), fresh())],
      () => [rename(file(), fresh())],
      () => [rename(file(), file())],
      () => [this.#copy(file(), fresh())],
      () => [chmod(file(), this.#pick([0o600, 0o644, 0o755]))],
      () => [this.#touch(file())],
      () => [this.#touch(file()), this.#touch(file())],
      () => rotation([file(), file(), ...(this.#chance(0.5) ? [file()] : [])]),
      () => rotation([file(), file()]),
      () => chain(file(), file(), fresh()),
      () => [link(fresh())],
      () => [respell(file())],
      () => {
        const from = file();
        const to = fresh();
        return [rename(from, to), this.#chance(0.5) ? chmod(to, this.#pick([0o700, 0o644])) : this.#touch(to)];
      },
    ];
    const singleTaskChoices: (() => Operation[])[] = [
      () => [rename(this.#pick(['docs', 'photos', 'docs/old']), `folder${this.#count++}`)],
      () => [remove(this.#pick(['docs', 'photos', 'docs/old']))],
      () => [this.#append('run.log')],
      () => {
        const name = `sealed${this.#count++}`;
        const fill = this.#chance(0.5) ? this.#write(`${name}/deep/z.txt`) : rename(file(), `${name}/z.txt`);
        return [fill, seal(`${name}/deep`), seal(name)];
      },
      () => [this.#write(`photos/n${this.#count++}.txt`), seal('photos')],
      () => [this.#write('Case.txt'), this.#write('case.txt')],
      () => {
        const name = file();
        const aside = fresh();
        const fill = this.#chance(0.5) ? rename(aside, `${name}/main`) : this.#write(`${name}/deep/main`);
        return [this.#chance(0.7) ? rename(name, aside) : remove(name), fill];
      },
      () => {
        const name = this.#pick(['docs', 'photos', 'docs/old']);
        const vacate = this.#chance(0.5) ? rename(name, `folder${this.#count++}`) : remove(name);
        return [vacate, this.#chance(0.5) ? link(name) : this.#write(name)];
      },
    ];
    const ignored = filesIn(folder).filter((name) => !files.includes(name));
    const leftover = () => [this.#leaveOver(this.#pick([...ignored, 'cache.txt']))];
    if (isAlone && !files.includes('run.log')) choices.push(...Array(6).fill(() => [this.#append('run.log')]));
    if (isAlone) choices.push(...singleTaskChoices);
    if (isAlone && form === 'project') choices.push(leftover, leftover, leftover);
    return Array.from({ length: this.#pick([1, 2, 2, 3, 4]) }, () => this.#pick(choices)()).flat();
  }

  #write(name: string, text = `job ${1_000 + this.#count++}\n`, verb = 'write'): Operation {
    const modifiedMs = this.#now();
    return {
      text: `${verb} ${name}`,
      run(tree) {
        const old = tree.get(name);
        if (old !== undefined && old.type !== 'file') return;
        const before = verb === 'append to' ? (old?.text ?? '') : '';
        put(tree, name, { type: 'file', mode: 0o644, ...old, text: before + text, modifiedMs });
      },
    };
  }

  #append(name: string): Operation {
    return this.#write(name, undefined, 'append to');
  }

  /** An ignored file that an earlier command has left on the worker. */
  #leaveOver(name: string): Operation {
    const leftover = this.#pick(['untouched', 'extended'] as const);
    const entry = {
      type: 'file',
      text: `old ${this.#count++}\n`,
      mode: 0o644,
      modifiedMs: this.#now(),
      leftover,
    } as const;
    return {
      text: `find ${leftover} ${name}`,
      run(tree) {
        if (!tree.has(name)) put(tree, name, entry);
      },
    };
  }

  #copy(from: string, to: string): Operation {
    const modifiedMs = this.#now();
    return onFile(`copy ${from} ${to}`, from, (tree, { type, text, mode }) =>
      put(tree, to, { type, text, mode: mode & 0o755, modifiedMs }),
    );
  }

  #touch(name: string): Operation {
    const modifiedMs = this.#now();
    return onFile(`touch ${name}`, name, (tree, entry) => tree.set(name, { ...entry, modifiedMs }));
  }

  #now(): number {
    return longAgo + 1e9 + 1_000 * this.#count++;
  }

  #pick<Item>(items: readonly Item[]): Item {
    return pick(this.#random, items);
  }

  #chance(probability: number): boolean {
    return chance(this.#random, probability);
  }
}

function put(tree: Tree, name: string, entry: TreeEntry): void {
  const parents = [...parentsOf([name])].reverse();
  if (parents.some((parent) => (tree.get(parent)?.type ?? 'folder') !== 'folder')) return;
  for (const parent of parents)
    if (!tree.has(parent)) tree.set(parent, { type: 'folder', text: '', mode: 0o755, modifiedMs: longAgo });
  tree.set(name, entry);
}

const onFile = (text: string, name: string, change: (tree: Tree, entry: TreeEntry) => unknown): Operation => ({
  text,
  run(tree) {
    const entry = tree.get(name);
    if (entry?.type === 'file') change(tree, entry);
  },
});

const chmod = (name: string, mode: number): Operation =>
  onFile(`chmod ${mode.toString(8)} ${name}`, name, (tree, entry) => tree.set(name, { ...entry, mode }));

const seal = (name: string): Operation => ({
  text: `make ${name} read-only`,
  run(tree) {
    const entry = tree.get(name);
    if (entry?.type === 'folder') tree.set(name, { ...entry, mode: entry.mode & 0o555 });
  },
});

export const link = (name: string): Operation => ({
  text: `link ${name}`,
  run: (tree) => put(tree, name, { type: 'link', text: 'target', mode: 0o777, modifiedMs: longAgo }),
});

export const remove = (name: string): Operation => ({
  text: `remove ${name}`,
  run(tree) {
    for (const path of [...tree.keys()]) if (path === name || isBelow(path, name)) tree.delete(path);
  },
});

export const rename = (from: string, to: string): Operation => ({
  text: `rename ${from} ${to}`,
  run(tree) {
    const moved = [...tree].filter(([name]) => name === from || isBelow(name, from));
    for (const [name] of moved) tree.delete(name);
    for (const [name, entry] of moved) put(tree, to + name.slice(from.length), entry);
  },
});

const respell = (name: string): Operation =>
  rename(name, posix.join(posix.dirname(name), posix.basename(name).toUpperCase()));

const chain = (first: string, second: string, third: string): Operation[] => [
  rename(second, third),
  rename(first, second),
];

export const rotation = (names: readonly string[]): Operation[] => {
  const sequence = ['tmp', ...new Set(names), 'tmp'];
  return sequence.slice(1).map((name, index) => rename(name, sequence[index]!));
};

/** The folder after these operations. */
export function afterRunning(tree: Tree, operations: readonly Operation[]): Tree {
  const changed = new Map(tree);
  for (const operation of operations) operation.run(changed);
  return changed;
}

export const formatJob = ({ tasks, sharedInputs, ...options }: GeneratedJob): string =>
  [
    `${JSON.stringify(options)} with ${sharedInputs.join(' ')}`,
    ...tasks.map(
      ({ ownInputs, operations, hasFailed }) =>
        `  [${ownInputs.join(' ')}] ${operations.map(({ text }) => text).join('; ')}${hasFailed ? '; fail' : ''}`,
    ),
  ].join('\n');
