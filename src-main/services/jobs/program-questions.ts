import type { NodeId } from '../../../shared/domain/ids.ts';
import { programNeeds } from '../../../shared/domain/needs.ts';
import type { JobSpec } from '../../../shared/domain/task.ts';
import { lackingLevel } from '../../core/levels/feature-levels.ts';
import type { Job } from '../../core/tasks/job.ts';
import { whereabouts } from '../../core/tasks/lacking.ts';
import { isFreeFor, whyNot } from '../../core/tasks/placement.ts';
import type { Worker } from '../../core/tasks/placement.ts';
import type { ProgramSearch } from '../../ports/program-search.ts';
import type { ProgramVersion } from '../../ports/program-version.ts';
import type { ByteStream, ByteStreams } from '../../ports/streams.ts';
import type { MembershipSet } from '../../swarm/membership-set.ts';
import { askOne } from '../common/question.ts';
import type { PlaceholderValues } from '../common/placeholders.ts';
import { isRecord, StreamReader, writeMessage } from '../common/stream-messages.ts';
import type { Replica } from '../log/replica.ts';
import type { Jobs } from './jobs.ts';
import { workersOf } from './views/jobs-view.ts';
import { whoHas, type ProgramAnswer } from './run/needed-programs.ts';
import { prospectOf } from './views/prospects.ts';
import { isOfMachine } from './run/programs.ts';

const programService = 'program';
const answerWithinMs = 500;
/** A program that says its version has to start first. */
const versionWithinMs = 5_000;
const versionCharsMax = 50;
const questionBytesMax = 16 * 1_024;
/** Machines asked for one job. Of the others its tasks find out. */
const askedMax = 64;

export interface ProgramQuestionsOptions {
  readonly self: NodeId;
  readonly streams: ByteStreams;
  readonly hasProgram: ProgramSearch;
  readonly versionOf: ProgramVersion;
  readonly connected: () => readonly NodeId[];
  /** Whether this machine runs the work of that one: nobody else is told what it has. */
  readonly accepts: (submitter: NodeId) => boolean;
  /** Whether it may start a program for that one, be it to ask for the version. */
  readonly mayStart: (program: string, submitter: NodeId) => boolean;
}

/** Whether machines have one program, asked before a job that needs it is placed. */
export class ProgramQuestions {
  readonly #options: ProgramQuestionsOptions;

  constructor(options: ProgramQuestionsOptions) {
    this.#options = options;
    options.streams.handle(programService, (stream) => this.#serve(stream));
  }

  /** Who is away, silent or unwilling is not among the answers. */
  async ask(program: string, nodes: readonly NodeId[]): Promise<ReadonlyMap<NodeId, boolean>> {
    const { self } = this.#options;
    const answers = new Map<NodeId, boolean>();
    await Promise.all(
      this.#here(nodes).map(async (node) => {
        const answer = node === self ? await this.isHere(program) : await this.#askOne(node, program);
        if (answer !== null) answers.set(node, answer);
      }),
    );
    return answers;
  }

  /** Both null where nothing was answered, `version` also where the program does not say it. */
  async askVersion(program: string, node: NodeId): Promise<ProgramAnswer> {
    const { self, streams } = this.#options;
    if (node === self) return this.#answer(program);
    const answer = await askOne(streams, node, programService, { program, version: true }, versionWithinMs);
    const { has, version } = answer ?? {};
    return {
      has: typeof has === 'boolean' ? has : null,
      version: typeof version === 'string' ? version.slice(0, versionCharsMax) : null,
    };
  }

  /** The same of several; who does not answer is left out. */
  async askVersions(program: string, nodes: readonly NodeId[]): Promise<ReadonlyMap<NodeId, ProgramAnswer>> {
    const answers = await Promise.all(
      this.#here(nodes).map(async (node) => [node, await this.askVersion(program, node)] as const),
    );
    return new Map(answers.filter(([, { has }]) => has !== null));
  }

  async #answer(program: string): Promise<ProgramAnswer> {
    const has = await this.isHere(program);
    return { has, version: has ? await this.#options.versionOf(program) : null };
  }

  #here(nodes: readonly NodeId[]): readonly NodeId[] {
    const { self, connected } = this.#options;
    const here = new Set([self, ...connected()]);
    return nodes.filter((node) => here.has(node)).slice(0, askedMax);
  }

  isHere(program: string): Promise<boolean> {
    return this.#options.hasProgram(program, process.env['PATH']);
  }

  async #askOne(node: NodeId, program: string): Promise<boolean | null> {
    const answer = await askOne(this.#options.streams, node, programService, { program }, answerWithinMs);
    return typeof answer?.['has'] === 'boolean' ? answer['has'] : null;
  }

  async #serve(stream: ByteStream): Promise<void> {
    const question = await new StreamReader(stream).message(questionBytesMax);
    const program = isRecord(question) ? question['program'] : null;
    if (typeof program !== 'string' || !this.#options.accepts(stream.peer)) return stream.abort('no answer');
    const wantsVersion = isRecord(question) && question['version'] === true;
    if (wantsVersion && !this.#options.mayStart(program, stream.peer)) return stream.abort('no answer');
    await writeMessage(stream, wantsVersion ? await this.#answer(program) : { has: await this.isHere(program) });
    await stream.closeWrite();
  }
}

/** A job that is not in the log yet, and where its program is as far as machines have said. */
export type Outlook = Pick<Job, 'spec' | 'submitter' | 'rejectedBy' | 'lacking' | 'where'>;

export interface OutlookDependencies {
  readonly self: NodeId;
  readonly membership: MembershipSet;
  readonly replica: Replica;
  readonly jobs: Jobs;
  readonly programs: ProgramQuestions;
}

/** `first`: what its placeholders stand for in one of its tasks. `isUrgent`: nobody is asked about what this machine has. */
export async function outlookOf(
  peer: OutlookDependencies,
  spec: JobSpec,
  first: PlaceholderValues | undefined,
  isUrgent = false,
): Promise<Outlook> {
  const [lacking, where] = [new Set<NodeId>(), new Set<NodeId>()];
  const job = { spec, submitter: peer.self, rejectedBy: new Map<NodeId, string>(), lacking, where };
  const isKnown = peer.replica.state().levels.level >= lackingLevel && spec.env['PATH'] === undefined;
  const [program = ''] = spec.argv;
  const own =
    first !== undefined && isOfMachine(spec.argv, first) ? [{ type: 'program', program, wanted: null } as const] : [];
  const needed = [...own, ...programNeeds(spec.needs ?? [])];
  if (!isKnown || needed.length === 0) return job;
  if (isUrgent && (await whoHas(peer.programs, needed, [peer.self])).get(peer.self) === true) return job;
  const able = workersOf(peer).filter((worker) => whyNot(job, worker) === null);
  const answers = await whoHas(
    peer.programs,
    needed,
    able.map(({ node }) => node),
  );
  for (const [node, has] of answers) (has ? where : lacking).add(node);
  return job;
}

/** For whoever submits it: that it will wait or never run, or where its program is. Empty where nothing is known against any machine. */
export function outlookWarnings(peer: OutlookDependencies, job: Outlook): readonly string[] {
  const prospect = prospectOf(peer, job);
  if (prospect !== null)
    return [`${prospect.isHopeless ? 'It can never run as things are' : 'It waits'}: ${prospect.words}.`];
  const words = whereabouts(job, workersOf(peer));
  return words === '' ? [] : [`It ${words}.`];
}

/**
 * Machines that the job need not try. When its program is nowhere one of them is left to say so, if possible one that can at once.
 * Where each has a task of its own, each says it for itself.
 */
export function passedOver(peer: OutlookDependencies, job: Outlook): readonly NodeId[] | undefined {
  if (job.spec.eachMachine === true) return undefined;
  const workers = workersOf(peer);
  const lacking = workers.filter(({ node }) => job.lacking.has(node));
  const isNowhere = !workers.some((worker) => whyNot(job, worker) === null);
  const isFree = (worker: Worker): boolean => isFreeFor(job, worker, peer.replica.state().tasks.takenOn(worker.node));
  const left = isNowhere ? (lacking.find(isFree) ?? lacking[0]) : undefined;
  const nodes = lacking.flatMap(({ node }) => (node === left?.node ? [] : [node]));
  return nodes.length === 0 ? undefined : nodes;
}
