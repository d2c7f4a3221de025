import { machineStatusLabels } from '../../../../shared/contract/machine-status-labels.ts';
import type { Summary } from '../../../../shared/contract/summary.ts';
import { currentLocale, t, translated } from '../../../../shared/language/i18n.ts';
import { storedText } from '../../../../shared/language/message.ts';
import type { NodeState } from '../node/node-supervisor.ts';

/** A ring shows progress in eighths. `scripts/icons` draws the images. */
export type TrayShape = 'idle' | 'working' | 'paused' | 'attention' | 'offline' | `progress-${number}`;

export interface TrayModel {
  readonly node: NodeState;
  readonly summary: Summary | null;
}

/** This machine's unfinished jobs that have an end to get closer to. */
const jobsUnderWay = (summary: Summary | null): Summary['jobs'] =>
  summary?.jobs.filter(({ from, outcome, percent }) => from === null && outcome === null && percent !== null) ?? [];

/** The percentage of all their tasks, so that one waiting command does not halve that of a large job; null without jobs. */
export function progressOf(summary: Summary | null): number | null {
  const jobs = jobsUnderWay(summary);
  const tasks = jobs.reduce((sum, { taskCount }) => sum + taskCount, 0);
  const percents = jobs.reduce((sum, { percent, taskCount }) => sum + (percent ?? 0) * taskCount, 0);
  return jobs.length === 0 ? null : Math.floor(percents / Math.max(1, tasks));
}

/** Whether another machine waits for the user. */
export const hasRequests = (summary: Summary | null): boolean =>
  summary !== null && [summary.requests, summary.questions, summary.arrivals].some(({ length }) => length > 0);

/** A sentence for each question about files for which one of this machine's jobs or plans waits. */
export const fileQuestionsOf = (summary: Summary | null): string[] => [
  ...(summary?.taskQuestions ?? []).map(({ text }) => translated(storedText(text))),
  ...(summary?.planQuestions ?? []).map(({ name }) => t('jobs.planWaitsForAnswer', { name })),
];

const awaitsUser = (summary: Summary | null): boolean => hasRequests(summary) || fileQuestionsOf(summary).length > 0;

/** Chooses the icon's shape. States differ by shape, never by colour alone. */
export function trayShape({ node, summary }: TrayModel): TrayShape {
  if (['failed', 'restarting', 'outdated'].includes(node.kind) || awaitsUser(summary)) return 'attention';
  if (summary === null || summary.swarm === null) return 'offline';
  const { kind, tasks } = summary.self;
  if (kind === 'disk-full' || kind === 'faulty' || kind === 'too-old') return 'attention';
  if (summary.jobs.some(({ from, isBlocked }) => from === null && isBlocked)) return 'attention';
  if (kind === 'paused') return 'paused';
  const percent = progressOf(summary);
  if (percent !== null) return `progress-${Math.min(7, Math.floor((8 * percent) / 100))}`;
  if (summary.state === 'no-quorum') return 'attention';
  return tasks > 0 ? 'working' : 'idle';
}

/** Returns a one-sentence status, for the tooltip and the first line of the menu. */
export function trayStatus({ node, summary }: TrayModel, { hasCounts }: { readonly hasCounts: boolean }): string {
  if (node.kind === 'failed') return t('desktop.trayFailed');
  if (node.kind === 'restarting') return t('desktop.trayRestarting');
  if (node.kind === 'outdated') return t('desktop.olderVersionRunning');
  if (node.kind === 'stopped') return t('desktop.skeinIsStopped');
  if (summary === null) return t('desktop.skeinIsStarting');
  const { swarm, state, self } = summary;
  if (swarm === null) return t('desktop.noSwarmYet');
  const status = withCondition(hasCounts ? describeWork(swarm, summary) : t('desktop.trayMember', { swarm }), self);
  return state === 'no-quorum' ? t('desktop.trayNoMajority', { work: status }) : status;
}

function describeWork(swarm: string, summary: Summary): string {
  const work = t('desktop.trayTasks', { running: summary.running, swarm, here: summary.self.tasks });
  const percent = progressOf(summary);
  return percent === null ? work : t('desktop.trayProgress', { percent, jobs: jobsUnderWay(summary).length, work });
}

function withCondition(work: string, { kind, paused, rests }: Summary['self']): string {
  if (kind === 'idle' || kind === 'working') return work;
  if (kind === 'unavailable') return t('desktop.trayUnavailable', { work, reason: translated(storedText(rests)) });
  return `${work}; ${kind === 'paused' ? describePause(paused?.until ?? null) : translated(machineStatusLabels[kind])}`;
}

function describePause(until: number | null): string {
  if (until === null) return t('desktop.paused');
  const time = new Date(until).toLocaleString(currentLocale(), {
    weekday: 'short',
    hour: 'numeric',
    minute: '2-digit',
  });
  return t('desktop.trayPaused', { time });
}
