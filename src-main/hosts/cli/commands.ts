import type { Command } from 'commander';
import type { Run } from './command-action.ts';

type Add = (program: Command, run: Run) => void;

interface Group {
  readonly names: readonly string[];
  load(): Promise<Add>;
}

/** All commands, in the order of the help. */
const groups: readonly Group[] = [
  { names: ['run'], load: async () => (await import('./commands/run-command.ts')).addRunCommand },
  {
    names: ['submit', 'ps', 'ls', 'show', 'cancel', 'retry', 'again', 'explain', 'wait', 'logs'],
    load: async () => (await import('./commands/task-commands.ts')).addTaskCommands,
  },
  { names: ['fetch'], load: async () => (await import('./commands/fetch-command.ts')).addFetchCommand },
  {
    names: ['plans', 'plan'],
    load: async () => (await import('./commands/plan-commands.ts')).addPlanCommands,
  },
  {
    names: ['hold', 'release', 'priority'],
    load: async () => (await import('./commands/arrange-commands.ts')).addArrangeCommands,
  },
  {
    names: ['save', 'saved', 'unsave'],
    load: async () => (await import('./commands/saved-commands.ts')).addSavedCommands,
  },
  { names: ['progress'], load: async () => (await import('./commands/progress-command.ts')).addProgressCommand },
  {
    names: ['send', 'inbox'],
    load: async () => (await import('./commands/sending-commands.ts')).addSendingCommands,
  },
  { names: ['status'], load: async () => (await import('./commands/status-command.ts')).addStatusCommand },
  {
    names: ['init', 'join', 'leave'],
    load: async () => (await import('./commands/swarm-commands.ts')).addSwarmCommands,
  },
  {
    names: ['invite', 'invitations', 'uninvite', 'requests', 'approve', 'deny'],
    load: async () => (await import('./commands/invitation-commands.ts')).addInvitationCommands,
  },
  { names: ['nearby'], load: async () => (await import('./commands/nearby-command.ts')).addNearbyCommand },
  { names: ['doctor'], load: async () => (await import('./commands/doctor-command.ts')).addDoctorCommand },
  { names: ['recover'], load: async () => (await import('./commands/recover-command.ts')).addRecoverCommand },
  {
    names: ['peer', 'accept', 'refuse', 'tag', 'wake', 'pause', 'resume'],
    load: async () => (await import('./commands/peer-commands.ts')).addPeerCommands,
  },
  { names: ['stay-awake'], load: async () => (await import('./commands/stay-awake-command.ts')).addStayAwakeCommand },
  { names: ['sandbox'], load: async () => (await import('./commands/sandbox-command.ts')).addSandboxCommand },
  { names: ['keep'], load: async () => (await import('./commands/keep-command.ts')).addKeepCommand },
  { names: ['lock', 'barrier'], load: async () => (await import('./commands/lock-commands.ts')).addLockCommands },
  {
    names: ['services', 'serve', 'call', 'forward'],
    load: async () => (await import('./commands/service-commands.ts')).addServiceCommands,
  },
  {
    names: ['queue'],
    load: async () => (await import('./commands/queue-commands.ts')).addQueueCommands,
  },
  {
    names: ['topic'],
    load: async () => (await import('./commands/topic-commands.ts')).addTopicCommands,
  },
  { names: ['mail'], load: async () => (await import('./commands/mail-commands.ts')).addMailCommands },
  { names: ['dht'], load: async () => (await import('./commands/table-commands.ts')).addTableCommands },
  { names: ['kv'], load: async () => (await import('./commands/kv-commands.ts')).addKvCommands },
  { names: ['consensus'], load: async () => (await import('./commands/consensus-commands.ts')).addConsensusCommands },
  { names: ['open'], load: async () => (await import('./commands/open-command.ts')).addOpenCommand },
  { names: ['service'], load: async () => (await import('./commands/login-command.ts')).addLoginCommand },
  { names: ['daemon'], load: async () => (await import('./commands/daemon-commands.ts')).addDaemonCommands },
  {
    names: ['help', 'version', 'completion'],
    load: async () => (await import('./commands/help-commands.ts')).addHelpCommands,
  },
];

/** Commands that may wait for the consensus log. Those that wait for a job explain that themselves. */
export const mayNeedMajority = (words: readonly string[]): boolean =>
  /^(lock|barrier|kv|queue|consensus|save|saved|unsave|plan|cancel|retry|hold|release|priority|peer pin|topic pub\w*)\b/.test(
    words.join(' '),
  );

/** These tell of all the others. */
const needAll = ['help', 'completion'];

/**
 * Adds the commands that go with the one named, or all where none is: most of the time of a short command would go into
 * loading the others.
 */
export async function addCommands(program: Command, run: Run, name: string | undefined): Promise<void> {
  const group = groups.find(({ names }) => name !== undefined && names.includes(name) && !needAll.includes(name));
  const adds = await Promise.all((group === undefined ? groups : [group]).map(({ load }) => load()));
  for (const add of adds) add(program, run);
}
