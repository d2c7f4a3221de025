/** A submitter's disk in a temporary folder, with a job on it and a user who answers as a test says. */
import { mkdir, symlink, writeFile } from 'node:fs/promises';
import { dirname, join, relative, resolve, sep } from 'node:path';
import { expect } from 'vitest';
import { jobId, nodeId } from '../../../../../shared/domain/ids.ts';
import { systemClock } from '../../../../../src-main/adapters/system/system-clock.ts';
import { toFsPath } from '../../../../../src-main/os/fs-path.ts';
import type { FileVersion, ViewSource } from '../../../../../src-main/ports/view-source.ts';
import {
  AttemptSource,
  type AttemptSourceOptions,
} from '../../../../../src-main/services/files/view/attempt-source.ts';
import type { PathAnswer, Reply } from '../../../../../shared/contract/questions.ts';
import type { FileQuestion, Questioner } from '../../../../../src-main/services/files/view/file-questions.ts';
import { JobConsent } from '../../../../../src-main/services/files/view/job-consent.ts';
import type { JobScope } from '../../../../../src-main/services/files/view/job-scope.ts';
import { toViewPath } from '../../../../../src-main/services/files/view/view-paths.ts';
import { temporaryStore } from '../../temporary-store.ts';

export const never = new AbortController().signal;
export const worker = { node: nodeId('worker'), isSubmitter: false, sharesDependencies: true };
export const privateKey = '-----BEGIN OPENSSH PRIVATE KEY-----\nb3BlbnNzaA==\n';

export class User implements Questioner {
  readonly remembered: PathAnswer[] = [];
  readonly asked: FileQuestion[] = [];
  isThere = true;
  reply: (question: FileQuestion, signal: AbortSignal) => Reply | Promise<Reply> = () => 'no';

  async remember(answer: PathAnswer): Promise<void> {
    this.remembered.push(answer);
  }

  isSomebodyThere(): boolean {
    return this.isThere;
  }

  async ask(question: FileQuestion, signal: AbortSignal): Promise<Reply> {
    this.asked.push(question);
    return this.reply(question, signal);
  }
}

/** A file's text, or a link. */
export type Tree = Record<string, string | { readonly link: string }>;

/** All names are relative to the home, and the job runs in `project` unless told otherwise. `../tmp` stands for `/tmp`. */
export async function submitterDisk(tree: Tree) {
  const { root, store } = await temporaryStore();
  const home = join(root, 'anna');
  const local = (name: string): string => resolve(home, name);
  const save = async (files: Tree): Promise<void> => {
    for (const [name, content] of Object.entries(files)) {
      await mkdir(dirname(local(name)), { recursive: true });
      if (typeof content === 'string') await writeFile(toFsPath(local(name)), content);
      else await symlink(content.link, local(name));
    }
  };
  for (const folder of ['project', '../tmp']) await mkdir(local(folder), { recursive: true });
  await save(tree);
  const user = new User();
  const path = (name: string): string => toViewPath(local(name));
  const nameOf = (absolute: string): string => relative(home, absolute).replaceAll(sep, '/') || '.';

  const submit = async (
    { folder = 'project', root = folder, typed = [], ...rest }: Partial<JobScope> = {},
    questioner: Questioner = user,
  ) => {
    const scope: JobScope = {
      job: jobId(7),
      isSingleTask: true,
      folder: local(folder),
      root: local(root),
      typed: typed.map(local),
      exclude: { base: local(folder), patterns: [] },
      answers: [],
      ...rest,
    };
    const machine = { home, nodeHome: local('skein'), temporary: local('../tmp'), env: {} };
    const consent = await JobConsent.of(scope, machine, questioner);
    const asOf = systemClock.wall();
    // The clock of file times lags behind, so a change must wait for it.
    const stampProbe = async () => {
      await save({ '../probe': '' });
      return (await store.statReader.stat([local('../probe')]))[0]?.changedMs;
    };
    const passTime = () => expect.poll(stampProbe, { interval: 1 }).toBeGreaterThan(asOf + 1);
    const attempt = (options: Partial<AttemptSourceOptions> = {}): AttemptSource =>
      new AttemptSource({
        consent,
        worker,
        program: 'make',
        asOf,
        ownChanges: null,
        userFiles: store.userFiles,
        clock: systemClock,
        ended: never,
        ...options,
      });
    return { consent, attempt, passTime };
  };

  /** Uses a source as a view does. */
  const taskOn = <Source extends ViewSource>(source: Source) => {
    const file = async (name: string): Promise<FileVersion> => ({
      path: path(name),
      version: (await source.lookUp(path(name), never))?.version ?? expect.unreachable(name),
    });
    return {
      source,
      file,
      exists: async (name: string) => (await source.lookUp(path(name), never)) !== null,
      /** Null if the file does not exist for the task. */
      async cat(name: string): Promise<string | null> {
        const entry = await source.lookUp(path(name), never);
        const opened = entry && { path: path(name), version: entry.version };
        if (!entry || !opened || (await source.open(opened, 'cat', never)) === 'denied') return null;
        return Buffer.from(await source.read(opened, 0, entry.bytes, never)).toString();
      },
      async ls(name: string): Promise<string[] | 'denied'> {
        const entries = await source.list(path(name), 'ls', never);
        return entries === 'denied' ? entries : entries.map((entry) => entry.name).sort();
      },
    };
  };

  return {
    root,
    store,
    user,
    local,
    path,
    nameOf,
    save,
    submit,
    taskOn,
    run: async (scope?: Partial<JobScope>, options?: Partial<AttemptSourceOptions>) =>
      taskOn((await submit(scope)).attempt(options)),
    /** What the user was asked, such as `open secret project/.env`. */
    questions: () => user.asked.map((question) => `${question.access} ${question.reason} ${nameOf(question.path)}`),
  };
}
