/** Gathers the facts about a path for one job. Its attempts share it, and so share their questions and answers. */
import type { AnswerName } from '../../../../shared/contract/questions.ts';
import { isKeyName, isSecretName } from '../inputs/secret-files.ts';
import { realFolder } from '../paths/real-path.ts';
import type { ConsentFacts } from './consent-rules.ts';
import type { Location } from './disk-entries.ts';
import { DiskTree } from './disk-tree.ts';
import { FileQuestions, type Questioner } from './file-questions.ts';
import type { JobScope, MachineFolders } from './job-scope.ts';
import { LeftOut } from './left-out.ts';
import { Places } from './places.ts';

/** How the machine that runs a task differs from others. */
export interface WorkerTraits {
  readonly isSubmitter: boolean;
  /** It has the submitter's system and processor, and the job has neither `--setup` nor `--with`. */
  readonly sharesDependencies: boolean;
}

export class JobConsent {
  /** Its folders are real paths. */
  readonly scope: JobScope;
  readonly places: Places;
  readonly disk: DiskTree;
  readonly questions: FileQuestions;
  readonly #leftOut: LeftOut;

  private constructor(scope: JobScope, places: Places, questions: FileQuestions) {
    this.scope = scope;
    this.places = places;
    this.disk = new DiskTree(places.localPaths);
    this.questions = questions;
    this.#leftOut = new LeftOut(scope, places);
  }

  /** Resolves the job's paths once: a link that is changed later does not take its consent along. Throws a FailureError. */
  static async of(given: JobScope, machine: MachineFolders, questioner: Questioner): Promise<JobConsent> {
    const scope = {
      ...given,
      folder: await realFolder(given.folder),
      root: await realFolder(given.root),
      exclude: { ...given.exclude, base: await realFolder(given.exclude.base) },
    };
    return new JobConsent(scope, await Places.of(given, machine), new FileQuestions(scope, machine, questioner));
  }

  /** The user's answer that keeps a path from the job, if one does. Throws like `factsOf`. */
  answerAgainst({ path, local }: Location, isFolder: boolean): AnswerName | undefined {
    const subject = this.#leftOut.subjectAgainst(local, isFolder);
    if (subject !== undefined) return { subject };
    return this.#leftOut.factsOf(local, isFolder).isExcluded === true ? undefined : this.questions.answerAgainst(path);
  }

  /** Judges secrets by their names only. Throws a FailureError for an unreadable ignore file. */
  factsOf({ path, local }: Location, isFolder: boolean, worker: WorkerTraits): Omit<ConsentFacts, 'access'> {
    const place = this.places.factsOf(path, isFolder);
    const { isNodeState, isExcluded, isStaying, isDependency } = this.#leftOut.factsOf(local, isFolder);
    const isSecret = !isFolder && isSecretName(path);
    return {
      ...place,
      ...this.questions.factsOf(path),
      isNodeState: place.isNodeState === true || isNodeState === true,
      isExcluded: isExcluded === true,
      isStaying: isStaying === true,
      isUnfitDependency: isDependency === true && !worker.sharesDependencies,
      isSecret,
      isKey: isSecret && isKeyName(path),
      isSingleTask: this.scope.isSingleTask,
      isOnSubmitter: worker.isSubmitter,
    };
  }
}
