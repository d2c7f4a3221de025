import { join } from 'node:path';
import { formatStamp } from '../../../../shared/domain/file-stamp.ts';
import type { Clock } from '../../../ports/clock.ts';
import type { RunTool } from '../../../ports/local-tool.ts';
import { ConcurrencyLimiter } from '../../common/concurrency.ts';
import type { SelectedFile } from '../../files/inputs/folder-walk.ts';
import { fromPortable, localScripts } from './project-paths.ts';
import type { SceneFiles } from './scene-files.ts';
import { parseSceneReports, type SceneReport } from './scene-report.ts';

/** A scene and the libraries that it is known to use, with portable paths. */
export interface SceneQuestion {
  readonly scene: SelectedFile;
  readonly libraries: readonly SelectedFile[];
}

/** Has another member run `describe.py`, and returns what it printed. */
export type AskMember = (questions: readonly SceneQuestion[]) => Promise<string>;

interface Answer {
  /** Null if Blender could not open the scene. */
  readonly report: SceneReport | null;
  readonly isTrusted: boolean;
  /** The versions of the files that were read for it. */
  readonly stamps: string;
  readonly at: number;
}

/** A form asks again with every change, and then once more to submit. */
const cacheMs = 10 * 60_000;
const timeoutMs = 10 * 60_000;
/** Each round trip to a member finds one more level of nested libraries. */
const roundsMax = 20;

const stampsOf = ({ scene, libraries }: SceneQuestion): string =>
  [...new Set([scene, ...libraries].map((file) => `${file.path} ${formatStamp(file, 'contents')}`))].sort().join();

/** Asks Blender what scenes need. */
export class SceneReader {
  readonly #runTool: RunTool;
  readonly #clock: Clock;
  readonly #ownAnswers = new Map<string, Answer>();
  readonly #memberAnswers = new Map<string, Answer>();
  /** A scene can take most of the memory. */
  readonly #gate = new ConcurrencyLimiter(1);

  constructor(runTool: RunTool, clock: Clock) {
    this.#runTool = runTool;
    this.#clock = clock;
  }

  /** Returns the answers by the scenes' portable paths. With nobody to ask, there are only the earlier ones of members. */
  async read(
    scenes: readonly SelectedFile[],
    files: SceneFiles,
    asker: 'here' | AskMember | null,
    signal?: AbortSignal,
  ): Promise<ReadonlyMap<string, Answer>> {
    const answers = asker === 'here' ? this.#ownAnswers : this.#memberAnswers;
    for (const [path, { at }] of answers) if (this.#clock.now() - at > cacheMs) answers.delete(path);
    const current = new Map<string, Answer>();
    const outdated = async (): Promise<SceneQuestion[]> => {
      const questions: SceneQuestion[] = [];
      for (const scene of scenes.filter(({ path }) => !current.has(path))) {
        const answer = answers.get(scene.path);
        const question = { scene, libraries: await librariesOf(answer, files) };
        if (answer?.stamps === stampsOf(question)) current.set(scene.path, answer);
        else questions.push(question);
      }
      return questions;
    };
    if (asker === 'here') await this.#gate.run(async () => this.#askHere(await outdated(), files, signal));
    for (let round = 0; round < roundsMax; round++) {
      const questions = await outdated();
      if (questions.length === 0 || typeof asker !== 'function') break;
      const reports = parseSceneReports(await asker(questions));
      for (const each of questions) this.#remember(each, reports.get(each.scene.path) ?? null, false);
    }
    // The next try may succeed.
    for (const [path, { report }] of current) if (report === null) answers.delete(path);
    return current;
  }

  async #askHere(questions: readonly SceneQuestion[], files: SceneFiles, signal?: AbortSignal): Promise<void> {
    for (let left = questions.map(({ scene }) => scene); left.length > 0;) {
      const output = await this.#runTool(['blender', '-b', '--python', join(localScripts(), 'describe.py'), '--'], {
        input: left.map(({ path }) => JSON.stringify({ scene: path, file: fromPortable(path) })).join('\n'),
        signal: AbortSignal.any([AbortSignal.timeout(timeoutMs), ...(signal ? [signal] : [])]),
        reportsFailure: true,
      });
      signal?.throwIfAborted();
      const reports = parseSceneReports(output.ok ? output.value : '');
      // If Blender has crashed, that is the fault of the scene that it was reading.
      const answered = left.slice(0, Math.max(1, reports.size));
      for (const scene of answered) {
        const report = reports.get(scene.path) ?? null;
        this.#remember({ scene, libraries: await librariesOf({ report, isTrusted: true }, files) }, report, true);
      }
      left = left.slice(answered.length);
    }
  }

  #remember(question: SceneQuestion, report: SceneReport | null, isTrusted: boolean): void {
    const stamps = stampsOf(report === null ? { ...question, libraries: [] } : question);
    const answers = isTrusted ? this.#ownAnswers : this.#memberAnswers;
    answers.set(question.scene.path, { report, isTrusted, stamps, at: this.#clock.now() });
  }
}

async function librariesOf(
  answer: Pick<Answer, 'report' | 'isTrusted'> | undefined,
  files: SceneFiles,
): Promise<SelectedFile[]> {
  const libraries: SelectedFile[] = [];
  for (const reference of answer?.report?.references ?? [])
    if (reference.isLibrary) libraries.push(...(await files.find(reference, answer?.isTrusted === true)).files);
  return libraries;
}
