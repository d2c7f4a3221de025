import type { MenuItemConstructorOptions } from 'electron';
import { machineStatusLabels } from '../../../../shared/contract/machine-status-labels.ts';
import { jobTitle } from '../../../../shared/contract/job-title.ts';
import type { JobSummary, Summary } from '../../../../shared/contract/summary.ts';
import { t, translated, taskStatusLabel } from '../../../../shared/language/i18n.ts';
import { fileQuestionsOf, hasRequests, trayStatus, type TrayModel } from './tray-model.ts';

/** The actions behind the tray menu's entries. */
export interface TrayActions {
  readonly open: (route: string) => void;
  readonly openWeb: () => void;
  /** Pauses for this many minutes; null pauses until the user resumes. */
  readonly pause: (minutes: number | null) => void;
  readonly resume: () => void;
  readonly copy: (text: string) => void;
  readonly copyJoinLink: () => void;
  readonly start: () => void;
  readonly quit: () => void;
}

const questionsMax = 3;
const runningHereMax = 5;
const recentJobsMax = 5;
const machinesMax = 20;
const labelCharsMax = 48;
const statusCharsMax = 120;

/**
 * Builds the tray menu. It offers every action, because on Linux a click on the icon may never reach the app. Without
 * `hasCounts`, it stays the same from one task to the next.
 */
export function trayMenu(
  model: TrayModel,
  actions: TrayActions,
  detail: { readonly hasCounts: boolean },
): MenuItemConstructorOptions[] {
  const { summary } = model;
  const { jobs = [], machines = [], swarm = null } = summary ?? {};
  const inSwarm = swarm !== null;
  return [
    { label: toMenuLabel(trayStatus(model, detail), statusCharsMax), enabled: false },
    ...(model.node.kind === 'failed' ? [{ label: t('common.tryAgain'), click: actions.start }] : []),
    ...(model.node.kind === 'outdated' ? [{ label: t('desktop.restart'), click: actions.start }] : []),
    ...(model.node.kind === 'stopped' ? [{ label: t('desktop.startSkein'), click: actions.start }] : []),
    { type: 'separator' },
    ...fileQuestionsOf(summary)
      .slice(0, questionsMax)
      .map((question) => ({ label: toMenuLabel(question, statusCharsMax), click: () => actions.open('') })),
    ...(hasRequests(summary) ? [{ label: t('desktop.showRequest'), click: () => actions.open('') }] : []),
    { label: t('desktop.openSkein'), click: () => actions.open('') },
    { label: t('desktop.submitFiles'), enabled: inSwarm, click: () => actions.open('#/tasks/start') },
    pauseEntry(summary, actions, inSwarm),
    { type: 'separator' },
    { label: t('desktop.runningHere'), enabled: inSwarm, submenu: runningHere(jobs, actions) },
    { label: t('desktop.myTasks'), enabled: inSwarm, submenu: myJobs(jobs, actions, detail.hasCounts) },
    { label: t('common.machines'), enabled: inSwarm, submenu: machineEntries(machines, actions) },
    { type: 'separator' },
    { label: t('desktop.copyJoinLink'), enabled: summary?.isAdmin === true, click: actions.copyJoinLink },
    { label: t('desktop.openInBrowser'), enabled: model.node.kind === 'running', click: actions.openWeb },
    { label: t('common.settings'), click: () => actions.open('#/settings') },
    { type: 'separator' },
    { label: t('desktop.quit'), click: actions.quit },
  ];
}

function pauseEntry(summary: Summary | null, actions: TrayActions, enabled: boolean): MenuItemConstructorOptions {
  if (summary !== null && summary.self.paused !== null)
    return { label: t('common.resume'), enabled, click: actions.resume };
  const times = [
    [15, t('desktop.for15Minutes')],
    [60, t('desktop.for1Hour')],
    [240, t('desktop.for4Hours')],
  ] as const;
  const timed = times.map(([minutes, label]) => ({ label, click: () => actions.pause(minutes) }));
  return {
    label: t('common.pauseThisMachine'),
    enabled,
    submenu: [...timed, { label: t('common.untilIResume'), click: () => actions.pause(null) }],
  };
}

function runningHere(jobs: readonly JobSummary[], actions: TrayActions): MenuItemConstructorOptions[] {
  const shown = jobs.filter(({ isHere }) => isHere).slice(0, runningHereMax);
  return orNone(
    shown.map((job) => ({
      label: toMenuLabel(
        job.from === null ? jobTitle(job) : t('desktop.taskFromMachine', { job: jobTitle(job), machine: job.from }),
      ),
      click: () => actions.open(`#/tasks/${String(job.id)}`),
    })),
    t('desktop.nothingRunsHere'),
  );
}

function myJobs(jobs: readonly JobSummary[], actions: TrayActions, hasCounts: boolean): MenuItemConstructorOptions[] {
  const stateOf = ({ outcome, percent }: JobSummary): string => {
    if (outcome !== null) return taskStatusLabel(outcome);
    return hasCounts && percent !== null ? `${percent} %` : t('desktop.unfinished');
  };
  const shown = jobs.filter(({ from }) => from === null).slice(0, recentJobsMax);
  return orNone(
    shown.map((job) => ({
      label: `${toMenuLabel(jobTitle(job))}: ${stateOf(job)}`,
      click: () => actions.open(`#/tasks/${String(job.id)}`),
    })),
    t('desktop.noOwnJobs'),
  );
}

function machineEntries(machines: Summary['machines'], actions: TrayActions): MenuItemConstructorOptions[] {
  return orNone(
    machines.slice(0, machinesMax).map(({ name, self, kind, address }) => {
      const state = kind === 'idle' || kind === 'working' ? t('app.online') : translated(machineStatusLabels[kind]);
      return {
        label: `${toMenuLabel(self ? t('desktop.thisMachine', { name }) : name)}: ${state}`,
        toolTip: t('desktop.copiesAddress', { addresses: address }),
        click: () => actions.copy(address),
      };
    }),
    t('desktop.noMachinesYet'),
  );
}

const orNone = (entries: MenuItemConstructorOptions[], none: string): MenuItemConstructorOptions[] =>
  entries.length > 0 ? entries : [{ label: none, enabled: false }];

/** Names come from other machines, so truncate them and remove characters that reorder text or break lines. */
function toMenuLabel(text: string, charsMax = labelCharsMax): string {
  const plain = text.replace(/[\p{Cc}\p{Cf}]/gu, ' ').replaceAll('&', '&&');
  return plain.length <= charsMax ? plain : `${plain.slice(0, charsMax - 1)}…`;
}
