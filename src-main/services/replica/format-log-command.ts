import { ownerOf, type NodeId, type SessionId } from '../../../shared/domain/ids.ts';
import { english, joined, phrase, type Text } from '../../../shared/language/message.ts';
import { msg } from '../../../shared/language/msg.ts';
import type { MembershipSet } from '../../swarm/membership-set.ts';
import type { Command, CommandOf } from '../../core/state-machine/command.ts';
import { nodeRef } from '../common/name-resolution.ts';

const charsMax = 300;
/** How many names a list shows; the rest are counted. */
const namesShown = 3;

type Formatter<Of> = (command: Of, machineOf: (session: SessionId) => string, nameOf: (node: NodeId) => string) => Text;
type Formatters = { readonly [Type in Command['type']]: Formatter<CommandOf<Type>> };

const pinTexts = {
  'home-base': msg('log.pinPreferred'),
  never: msg('log.pinLastResort'),
  none: msg('log.automaticRank'),
};

/** Descriptions for the log view and the review after a recovery. */
const formatters: Formatters = {
  'session-opened': ({ name, ttlMs }) => msg('log.sessionOpened', { name, seconds: Math.round(ttlMs / 1_000) }),
  'session-renewed': ({ renewal, session }, machineOf) =>
    msg('log.sessionRenewal', { renewal, machine: machineOf(session) }),
  'sessions-renewed': ({ renewals }) => pluralize(renewals.filter((renewal) => renewal > 0).length, 'machine'),
  'session-expired': ({ session }, machineOf) => machineOf(session),
  'session-closed': ({ session }, machineOf) => machineOf(session),
  'capacity-changed': ({ session, capacity }, machineOf) =>
    phrase`${machineOf(session)}: ${pluralize(capacity.slots, 'slot')}`,
  'machine-described': ({ session, facts }, machineOf) =>
    phrase`${machineOf(session)}: ${pluralize(facts.cores, 'core')}${facts.tags.length === 0 ? '' : phrase`, ${formatNames(facts.tags)}`}`,
  'level-raised': ({ level }) => msg('log.toLevel', { level }),
  'ranks-changed': ({ moves }) => pluralize(moves.length, 'machine'),
  'rank-pinned': ({ node, pin, by }, _machineOf, nameOf) =>
    msg('log.pinned', { node: nameOf(node), pin: pinTexts[pin], by }),
  'lock-requested': ({ name, label }) => labelled(name, label),
  'locks-requested': ({ wishes, label }) => labelled(formatNames(wishes.map(({ name }) => name)), label),
  'lock-abandoned': ({ name }) => name,
  'lock-released': ({ name, token }) => msg('log.lockAndToken', { name, token }),
  'locks-released': ({ names, token }) => msg('log.lockAndToken', { name: formatNames(names), token }),
  'lock-downgraded': ({ name }) => msg('log.lockDowngraded', { name }),
  'lock-force-released': ({ name, expectedToken, by, reason }) =>
    msg('log.lockForced', { name, expectedToken, by, reason }),
  'lock-delay-ended': ({ name }) => name,
  'kv-transacted': ({ thenOperations, elseOperations }) => {
    const changes = [...thenOperations, ...elseOperations].filter(({ type }) => type !== 'get');
    return formatNames([...new Set(changes.map(({ key }) => key))].map(formatKey));
  },
  'messages-put': ({ queue, messages }) =>
    msg('log.messagesPut', { messages: pluralize(messages.length, 'message'), queue }),
  'message-wanted': ({ queue }) => msg('log.nextMessage', { queue }),
  'messages-claimed': ({ queue, most }) => msg('log.messagesClaimed', { most, queue }),
  'message-unwanted': ({ queue }) => queue,
  'message-settled': ({ queue, message, outcome }) =>
    labelled(
      msg('log.queueMessage', { queue, message }),
      outcome.type === 'failed' ? outcome.reason : outcome.type === 'back' ? msg('log.messageReturned') : '',
    ),
  'queue-purged': ({ queue, failedOnly, by, message }) =>
    msg('log.queuePurged', {
      queue: message === undefined ? queue : msg('log.queueMessage', { queue, message }),
      detail: failedOnly ? phrase`, ${msg('log.failedOnly')}` : '',
      by,
    }),
  'messages-retried': ({ queue, messages }) =>
    phrase`${queue}, ${messages === null ? msg('log.allFailed') : pluralize(messages.length, 'message')}`,
  'rest-ended': ({ queue, since }) => msg('log.sinceSlot', { queue, since }),
  'job-submitted': ({ spec, taskCount }) =>
    phrase`“${spec.name}”, ${pluralize(taskCount, 'task')}: ${spec.argv.join(' ')}`,
  'tasks-assigned': ({ assignments }) => msg('log.assignedCount', { count: assignments.length }),
  'tasks-taken': ({ tasks }) => msg('log.takenCount', { count: tasks.length }),
  'attempts-progressed': ({ changes }) => msg('log.notedCount', { count: changes.length }),
  'attempts-finished': ({ results }) => msg('log.reportedCount', { count: results.length }),
  'tasks-cancelled': ({ job, by, reason }) => labelled(msg('log.jobChangedBy', { job, by }), reason),
  'job-numbered': () => '',
  'job-lock-queued': ({ job, queued }) =>
    queued ? msg('log.jobQueuedForLock', { job }) : msg('log.jobLeftLockQueue', { job }),
  'results-rejected': ({ job, reason }) => labelled(msg('node.job', { job }), reason),
  'results-accepted': ({ job }) => msg('node.job', { job }),
  'job-unblocked': ({ job }) => msg('node.job', { job }),
  'job-deleted': ({ job }) => msg('node.job', { job }),
  'inputs-copied': ({ job }) => msg('node.job', { job }),
  'tasks-retried': ({ job, by }) => msg('log.jobChangedBy', { job, by }),
  'job-arranged': ({ job, by, held, priority }) =>
    labelled(
      msg('log.jobChangedBy', { job, by }),
      msg('log.jobArranged', { status: held ? 'held' : msg('log.mayRun'), priority: priority ?? 'normal' }),
    ),
};

const pluralize = (count: number, what: 'core' | 'machine' | 'message' | 'slot' | 'task'): Text =>
  msg(`term.${what}${count === 1 ? '' : 's'}Count`, { count });
const labelled = (text: Text, label: Text): Text => (label === '' ? text : phrase`${text}: ${label}`);

function formatNames(names: readonly Text[]): Text {
  const more = names.length - namesShown;
  return phrase`${joined(names.slice(0, namesShown), ', ')}${more > 0 ? phrase` ${msg('node.andMore', { count: more })}` : ''}`;
}

/** Skein's own keys are named by what they stand for. */
function formatKey(key: string): Text {
  const [, service] = /^skein\/services\/([^/]+)\//.exec(key) ?? [];
  if (service !== undefined) return msg('log.serviceKey', { name: service });
  const [, kind, name = ''] = /^skein\/(jobs|topics)\/(.+)$/.exec(key) ?? [];
  if (kind === undefined) return key;
  return kind === 'jobs' ? msg('log.savedJobKey', { name }) : msg('log.topicKey', { name });
}

export function formatLogCommand(command: Command, membership: MembershipSet): Text {
  const write = formatters[command.type] as Formatter<Command>;
  const nameOf = (node: NodeId): string => nodeRef(membership, node).name;
  const text = write(command, (session) => nameOf(ownerOf(session)), nameOf);
  return english(text).length <= charsMax ? text : `${english(text).slice(0, charsMax - 1)}…`;
}
