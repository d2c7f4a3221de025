import type { Command } from 'commander';
import type { ActionFactory } from './command-action.ts';
import { groupCommands } from './help/help-groups.ts';
import { addRequestTimeouts } from './arguments/request-timeout.ts';

type AddCommands = (program: Command, run: ActionFactory) => void;

interface CommandGroup {
  readonly names: readonly string[];
  load(): Promise<AddCommands>;
}

/** All commands, by the module that defines them. Their order in the help is set in `help-groups.ts`. */
const groups: readonly CommandGroup[] = [
  { names: ['run'], load: async () => (await import('./submit/run-command.ts')).addRunCommand },
  { names: ['submit'], load: async () => (await import('./submit/submit-command.ts')).addSubmitCommand },
  { names: ['show'], load: async () => (await import('./jobs/show-command.ts')).addShowCommand },
  { names: ['logs'], load: async () => (await import('./jobs/logs-command.ts')).addLogsCommand },
  { names: ['cancel'], load: async () => (await import('./jobs/cancel-command.ts')).addCancelCommand },
  { names: ['again'], load: async () => (await import('./submit/again-command.ts')).addAgainCommand },
  { names: ['retry'], load: async () => (await import('./jobs/retry-command.ts')).addRetryCommand },
  { names: ['explain'], load: async () => (await import('./jobs/explain-command.ts')).addExplainCommand },
  { names: ['wait'], load: async () => (await import('./jobs/wait-command.ts')).addWaitCommand },
  { names: ['ps', 'ls'], load: async () => (await import('./jobs/ps-command.ts')).addPsCommand },
  { names: ['here'], load: async () => (await import('./submit/here-command.ts')).addHereCommand },
  { names: ['answers'], load: async () => (await import('./submit/answers-command.ts')).addAnswersCommand },
  { names: ['split'], load: async () => (await import('./submit/split-command.ts')).addSplitCommand },
  { names: ['remove'], load: async () => (await import('./jobs/remove-command.ts')).addRemoveCommand },
  { names: ['uninstall'], load: async () => (await import('./daemon/uninstall-command.ts')).addUninstallCommand },
  { names: ['apply', 'undo'], load: async () => (await import('./jobs/change-commands.ts')).addChangeCommands },
  { names: ['fetch'], load: async () => (await import('./jobs/fetch-command.ts')).addFetchCommand },
  {
    names: ['plans', 'schedules', 'plan'],
    load: async () => (await import('./plans/plan-commands.ts')).addPlanCommands,
  },
  {
    names: ['hold', 'release', 'priority'],
    load: async () => (await import('./jobs/job-control-commands.ts')).addJobControlCommands,
  },
  {
    names: ['save', 'saved', 'unsave'],
    load: async () => (await import('./plans/saved-job-commands.ts')).addSavedJobCommands,
  },
  { names: ['progress'], load: async () => (await import('./jobs/progress-command.ts')).addProgressCommand },
  {
    names: ['send', 'inbox'],
    load: async () => (await import('./sending/transfer-commands.ts')).addTransferCommands,
  },
  { names: ['status'], load: async () => (await import('./swarm/status-command.ts')).addStatusCommand },
  {
    names: ['init', 'join', 'leave'],
    load: async () => (await import('./swarm/swarm-commands.ts')).addSwarmCommands,
  },
  {
    names: ['invite', 'invitations', 'uninvite', 'requests', 'approve', 'deny'],
    load: async () => (await import('./swarm/invitation-commands.ts')).addInvitationCommands,
  },
  { names: ['handover'], load: async () => (await import('./jobs/handover-command.ts')).addHandoverCommand },
  { names: ['nearby'], load: async () => (await import('./swarm/nearby-command.ts')).addNearbyCommand },
  { names: ['doctor'], load: async () => (await import('./troubleshooting/doctor-command.ts')).addDoctorCommand },
  { names: ['recover'], load: async () => (await import('./troubleshooting/recover-command.ts')).addRecoverCommand },
  {
    names: ['peer', 'accept', 'refuse', 'tag', 'wake', 'pause', 'resume'],
    load: async () => (await import('./swarm/peer-commands.ts')).addPeerCommands,
  },
  { names: ['stay-awake'], load: async () => (await import('./sharing/stay-awake-command.ts')).addStayAwakeCommand },
  { names: ['sandbox'], load: async () => (await import('./sharing/sandbox-command.ts')).addSandboxCommand },
  { names: ['keep'], load: async () => (await import('./sharing/keep-command.ts')).addKeepCommand },
  { names: ['lock', 'barrier'], load: async () => (await import('./locks/lock-commands.ts')).addLockCommands },
  {
    names: ['services', 'serve', 'call', 'forward'],
    load: async () => (await import('./services/service-commands.ts')).addServiceCommands,
  },
  {
    names: ['queue'],
    load: async () => (await import('./messages/queue-commands.ts')).addQueueCommands,
  },
  {
    names: ['topic'],
    load: async () => (await import('./messages/topic-commands.ts')).addTopicCommands,
  },
  { names: ['mail'], load: async () => (await import('./messages/mail-commands.ts')).addMailCommands },
  { names: ['dht'], load: async () => (await import('./values/dht-commands.ts')).addDhtCommands },
  { names: ['kv'], load: async () => (await import('./values/kv-commands.ts')).addKvCommands },
  {
    names: ['consensus'],
    load: async () => (await import('./troubleshooting/consensus-commands.ts')).addConsensusCommands,
  },
  { names: ['open'], load: async () => (await import('./daemon/open-command.ts')).addOpenCommand },
  { names: ['service'], load: async () => (await import('./daemon/autostart-command.ts')).addAutostartCommand },
  { names: ['daemon'], load: async () => (await import('./daemon/daemon-commands.ts')).addDaemonCommands },
  {
    names: ['help', 'version', 'completion'],
    load: async () => (await import('./help/help-commands.ts')).addHelpCommands,
  },
];

/** Whether a command may block on the consensus log. Commands that wait for a job explain the wait themselves. */
export const mayNeedMajority = (argv: readonly string[]): boolean =>
  /^(lock|barrier|kv|queue|consensus|save|saved|unsave|plan|cancel|retry|remove|hold|release|priority|peer pin|topic pub\w*)\b/.test(
    argv.join(' '),
  );

/** Commands that describe all other commands and so need them loaded. */
const needAll = ['help', 'completion'];

/**
 * Registers only the group that contains the named command, or all groups if there is none. Loading every group would
 * dominate the run time of a short command.
 */
export async function addCommands(program: Command, run: ActionFactory, name: string | undefined): Promise<void> {
  const group = groups.find(({ names }) => name !== undefined && names.includes(name) && !needAll.includes(name));
  const adds = await Promise.all((group === undefined ? groups : [group]).map(({ load }) => load()));
  for (const add of adds) add(program, run);
  addRequestTimeouts(program);
  groupCommands(program);
}
