import { randomUUID } from 'node:crypto';
import {
  drillMsMax,
  drillMsMin,
  drillReportSchema,
  type DrillReport,
  type DrillsView,
} from '../../../shared/contract/outage-drills.ts';
import { fail, FailureError, isFailure, type Failure } from '../../../shared/domain/failure.ts';
import { nodeId, type JobId, type NodeId } from '../../../shared/domain/ids.ts';
import type { Role } from '../../../shared/domain/member.ts';
import { msg } from '../../../shared/language/msg.ts';
import type { NodeEvent } from '../../core/node/messages.ts';
import { adminsMay, checkPermission } from '../../core/state-machine/permissions.ts';
import type { Cable } from '../../ports/network-cable.ts';
import type { ByteStream, ByteStreams } from '../../ports/streams.ts';
import { queryPeerOrNull, queryPeer } from '../common/peer-query.ts';
import { isRecord, StreamReader, writeMessage } from '../common/stream-messages.ts';
import { DrillTimeline, type StartedDrill, type DrillTimelineOptions } from './drill-timeline.ts';
import { computeDrillVerdict } from './drill-verdict.ts';

const outageService = 'outage';
const messageBytesMax = 1_024;
const timelineBytesMax = 128 * 1_024;
const responseTimeoutMs = 3_000;
/** The most machines that are notified of a drill, so that they record it. */
const witnessesMax = 64;
const notifyTimeoutMs = 1_000;
/** Delay before the cut, so that the response reaches the requester. */
const cutDelayMs = 200;
const timelinesMax = 10;
/** How often a reconnected machine polls a witness for its timeline, and after how many failed polls it gives up. */
const timelinePollMs = 1_000;
const failedPollsMax = 20;

const drillPermission = adminsMay(msg('drill.unplugOthers'));

export interface DrillsOptions extends Omit<DrillTimelineOptions, 'isHere'> {
  readonly self: NodeId;
  readonly cable: Cable;
  readonly streams: ByteStreams;
  readonly connected: () => readonly NodeId[];
  readonly roleOf: (node: NodeId) => Role | null;
  /** Adds a line to this machine's activity list. */
  readonly recordActivity: (text: string) => void;
}

/** The current or most recent drill of this machine. */
interface OwnDrill {
  readonly outage: DrillReport;
  readonly by: NodeId;
  readonly witnesses: readonly NodeId[];
  /** Jobs that were unfinished when the drill started. */
  readonly jobs: readonly JobId[];
}

/**
 * Runs fault-injection drills that disconnect a machine for a while. Only that machine cuts its network, and it
 * reconnects by itself. The others are notified only so that they record what they observe; they react as they would to
 * any failure.
 */
export class Drills {
  readonly #options: DrillsOptions;
  /** Timelines of other machines' drills, newest first. */
  #timelines: readonly DrillTimeline[] = [];
  #own: OwnDrill | null = null;
  /** True while the other machines are being notified, just before the cut. */
  #isStarting = false;
  #cancelPoll: (() => void) | null = null;
  readonly #unsubscribe: () => void;

  constructor(options: DrillsOptions) {
    this.#options = options;
    options.streams.handle(outageService, (stream) => this.#serve(stream));
    this.#unsubscribe = options.cable.onChange(() => this.#cableChanged());
  }

  stop(): void {
    this.#unsubscribe();
    this.#cancelPoll?.();
    for (const record of this.#timelines) record.stop();
  }

  onEvent(event: NodeEvent): void {
    for (const record of this.#timelines) record.onEvent(event);
  }

  view(): DrillsView {
    const { cable, nameOf } = this.#options;
    const { leftMs } = cable;
    const all = [...(this.#own === null ? [] : [this.#own.outage]), ...this.#timelines.map((record) => record.view())];
    return {
      outages: all.sort((left, right) => right.beganAt - left.beganAt),
      own: leftMs === null || this.#own === null ? null : { leftMs, by: nameOf(this.#own.by) },
    };
  }

  /** Starts a drill on `machine` and returns its id. Throws a FailureError if the machine is unreachable or refuses. */
  async begin(machine: NodeId, forMs: number): Promise<string> {
    const { self, streams, nameOf, roleOf } = this.#options;
    if (machine === self) return this.#startLocally(forMs, self);
    const refusal = checkPermission(roleOf(self) ?? 'observer', drillPermission);
    if (refusal !== null) throw new FailureError(refusal);
    const answer = await queryPeer(streams, machine, {
      ...{ service: outageService, question: { type: 'pull', forMs } },
      withinMs: responseTimeoutMs,
    });
    if (answer.ok && typeof answer.value['id'] === 'string') return answer.value['id'];
    if (answer.ok && isFailure(answer.value['failure'])) throw new FailureError(answer.value['failure']);
    throw new FailureError(this.#explainFailure(machine, answer.ok ? null : answer.failure, nameOf(machine).name));
  }

  end(): boolean {
    const wasOut = this.#options.cable.leftMs !== null;
    this.#options.cable.plugIn();
    return wasOut;
  }

  #explainFailure(machine: NodeId, failure: Failure | null, name: string): Failure {
    if (!this.#options.connected().includes(machine))
      return fail('peer-unreachable', msg('drill.alreadyOffline', { name }), msg('drill.chooseOnlineMachine')).failure;
    if (failure?.code === 'timed-out') return failure;
    return fail('unsupported-version', msg('drill.peerTooOld', { name }), msg('drill.updateOrPullCable')).failure;
  }

  /** Notifies the witnesses, then disconnects this machine. */
  async #startLocally(forMs: number, by: NodeId): Promise<string> {
    const { self, streams, clock, connected, cable } = this.#options;
    if (this.#isStarting || cable.leftMs !== null)
      throw new FailureError(
        fail('precondition-failed', msg('drill.alreadyUnplugged'), msg('drill.plugInFirst')).failure,
      );
    this.#isStarting = true;
    const id = randomUUID();
    const notified = await Promise.all(
      connected()
        .slice(0, witnessesMax)
        .map(async (node) => {
          const answer = await queryPeerOrNull(
            streams,
            node,
            outageService,
            { type: 'begins', id, forMs, by },
            notifyTimeoutMs,
          );
          return answer?.['watches'] === true ? node : null;
        }),
    );
    const cut = (): void => this.#cut({ id, by, forMs, witnesses: notified.filter((node) => node !== null) });
    if (by === self) cut();
    else clock.setTimer(cutDelayMs, cut);
    return id;
  }

  #cut({ id, by, forMs, witnesses }: Pick<OwnDrill, 'by' | 'witnesses'> & Pick<DrillReport, 'id' | 'forMs'>): void {
    const { self, clock, cable, nameOf, recordActivity, state } = this.#options;
    const [machine, asker] = [nameOf(self), nameOf(by)];
    const open = state()
      .tasks.jobs()
      .filter(({ endedAt }) => endedAt === null);
    const outage: DrillReport = {
      ...{ id, machine, by: asker, seenBy: machine, beganAt: clock.wall(), forMs },
      ...{ state: 'out', steps: [], result: null },
    };
    this.#own = { outage, by, witnesses, jobs: open.map((job) => job.id) };
    recordActivity(msg('drill.unplugged', { seconds: Math.round(forMs / 1_000), name: asker.name }));
    cable.pull(forMs);
    this.#isStarting = false;
  }

  #cableChanged(): void {
    if (this.#options.cable.leftMs === null && this.#own?.outage.state === 'out') {
      this.#own = { ...this.#own, outage: { ...this.#own.outage, state: 'back' } };
      this.#options.recordActivity(msg('drill.pluggedIn'));
      this.#pollTimeline(0);
    }
    this.#options.changed();
  }

  /** Fetches the drill's timeline from a witness: only other machines know what happened meanwhile. */
  #pollTimeline(failedPolls: number): void {
    const { clock, streams, connected, coordinator, changed, state } = this.#options;
    this.#cancelPoll = clock.setTimer(timelinePollMs, async () => {
      const own = this.#own;
      if (own === null || own.outage.state === 'out') return;
      const here = own.witnesses.filter((node) => connected().includes(node));
      const witness = here.find((node) => node === coordinator()) ?? here[0];
      const question = { type: 'account', id: own.outage.id };
      const asked = { service: outageService, question, withinMs: responseTimeoutMs, bytesMax: timelineBytesMax };
      const answer = witness === undefined ? null : await queryPeer(streams, witness, asked);
      const timeline = drillReportSchema.safeParse(answer?.ok === true ? answer.value : null);
      if (this.#own !== own) return;
      const hasTimeline = timeline.success && timeline.data.id === own.outage.id && timeline.data.state !== 'out';
      if (hasTimeline) this.#own = { ...own, outage: { ...timeline.data, beganAt: own.outage.beganAt } };
      else if (failedPolls >= failedPollsMax)
        this.#own = {
          ...own,
          outage: { ...own.outage, state: 'over', result: computeDrillVerdict(state().tasks, own.jobs) },
        };
      changed();
      if (this.#own.outage.state !== 'over') this.#pollTimeline(hasTimeline ? 0 : failedPolls + 1);
    });
  }

  async #serve(stream: ByteStream): Promise<void> {
    const question = await new StreamReader(stream).message(messageBytesMax);
    const answer = isRecord(question) ? await this.#handleRequest(stream.peer, question) : null;
    if (answer === null) return stream.abort('no answer');
    await writeMessage(stream, answer);
    await stream.closeWrite();
  }

  async #handleRequest(from: NodeId, question: Readonly<Record<string, unknown>>): Promise<object | null> {
    const { type, id, forMs, by } = question;
    if (type === 'account')
      return this.#timelines.find((record) => record.id === id && record.machine === from)?.view() ?? null;
    if (typeof forMs !== 'number' || !(forMs >= drillMsMin && forMs <= drillMsMax)) return null;
    if (type === 'begins' && typeof id === 'string' && typeof by === 'string') {
      this.#watch({ id, forMs, machine: from, by: nodeId(by), seenBy: this.#options.self });
      return { watches: true };
    }
    if (type !== 'pull') return null;
    const refusal = checkPermission(this.#options.roleOf(from) ?? 'observer', drillPermission);
    if (refusal !== null) return { failure: refusal };
    try {
      return { id: await this.#startLocally(forMs, from) };
    } catch (error) {
      if (error instanceof FailureError) return { failure: error.failure };
      throw error;
    }
  }

  #watch(outage: StartedDrill): void {
    const isHere = (node: NodeId): boolean => this.#options.connected().includes(node);
    // A machine that announces a new drill is evidently back from its previous one.
    for (const record of this.#timelines) if (record.machine === outage.machine) record.close();
    for (const old of this.#timelines.slice(timelinesMax - 1)) old.stop();
    this.#timelines = [
      new DrillTimeline(outage, { ...this.#options, isHere }),
      ...this.#timelines.slice(0, timelinesMax - 1),
    ];
    this.#options.changed();
  }
}
