import { ownerOf, type SessionId } from '../../../shared/domain/ids.ts';
import type { MembershipSet } from '../../swarm/membership-set.ts';
import type { Command, CommandOf } from '../../core/state-machine/command.ts';
import { nodeRef } from '../common/name-resolution.ts';

const charsMax = 300;
/** How many names a list shows; the rest are counted. */
const namesShown = 3;

type Formatters = {
  readonly [Type in Command['type']]?: (command: CommandOf<Type>, machineOf: (session: SessionId) => string) => string;
};

/** Descriptions for the log view and the review after a recovery. Other commands use `formatFields`. */
const formatters: Formatters = {
  'session-opened': ({ name, ttlMs }) => `${name}, for ${Math.round(ttlMs / 1_000)} s at a time`,
  'session-renewed': ({ renewal, session }, machineOf) => `renewal ${renewal} of ${machineOf(session)}`,
  'sessions-renewed': ({ renewals }) => pluralize(renewals.filter((renewal) => renewal > 0).length, 'machine'),
  'session-expired': ({ renewal, session }, machineOf) => `renewal ${renewal} of ${machineOf(session)}`,
  'session-closed': ({ session }, machineOf) => machineOf(session),
  'capacity-changed': ({ session, capacity }, machineOf) =>
    `${machineOf(session)}: ${pluralize(capacity.slots, 'slot')}`,
  'machine-described': ({ session, facts }, machineOf) =>
    `${machineOf(session)}: ${pluralize(facts.cores, 'core')}${facts.tags.length === 0 ? '' : `, ${formatNames(facts.tags)}`}`,
  'level-raised': ({ level }) => `to ${level}`,
  'ranks-changed': ({ moves }) => pluralize(moves.length, 'machine'),
  'rank-pinned': ({ node, pin, by }) => `${node}: ${pin ?? 'by its measure'}, by ${by}`,
  'lock-requested': ({ name, label }) => labelled(name, label),
  'locks-requested': ({ wishes, label }) => labelled(formatNames(wishes.map(({ name }) => name)), label),
  'lock-abandoned': ({ name }) => name,
  'lock-released': ({ name, token }) => `${name}, token ${token}`,
  'locks-released': ({ names, token }) => `${formatNames(names)}, token ${token}`,
  'lock-downgraded': ({ name }) => `${name}, for reading only`,
  'lock-force-released': ({ name, expectedToken, by, reason }) =>
    `${name}, expecting token ${expectedToken}, by ${by}: ${reason}`,
  'lock-delay-ended': ({ name }) => name,
  'kv-transacted': ({ thenOperations, elseOperations }) => {
    const changes = [...thenOperations, ...elseOperations].filter(({ type }) => type !== 'get');
    return formatNames([...new Set(changes.map(({ key }) => key))]);
  },
  'messages-put': ({ queue, messages }) => `${pluralize(messages.length, 'message')} into ${queue}`,
  'message-wanted': ({ queue }) => `the next of ${queue}`,
  'messages-claimed': ({ queue, most }) => `up to ${most} of ${queue}, for a job`,
  'message-unwanted': ({ queue }) => queue,
  'message-settled': ({ queue, message, outcome }) =>
    labelled(`${queue}, message ${message}`, outcome.type === 'failed' ? outcome.reason : outcome.type),
  'queue-purged': ({ queue, failedOnly, by }) => `${queue}${failedOnly ? ', what failed' : ''}, by ${by}`,
  'messages-retried': ({ queue, messages }) =>
    `${queue}, ${messages === null ? 'all that failed' : pluralize(messages.length, 'message')}`,
  'rest-ended': ({ queue, since }) => `${queue}, since slot ${since}`,
  'job-submitted': ({ spec, taskCount }) => `“${spec.name}”, ${pluralize(taskCount, 'task')}: ${spec.argv.join(' ')}`,
  'tasks-assigned': ({ assignments }) => `${assignments.length} assigned`,
  'tasks-taken': ({ tasks }) => `${tasks.length} taken`,
  'attempts-progressed': ({ changes }) => `${changes.length} noted`,
  'attempts-finished': ({ results }) => `${results.length} reported`,
  'tasks-cancelled': ({ job, by, reason }) => labelled(`job ${job}, by ${by}`, reason),
  'job-numbered': () => '',
  'inputs-copied': ({ job }) => `job ${job}`,
  'tasks-retried': ({ job, by }) => `job ${job}, by ${by}`,
  'job-arranged': ({ job, by, held, priority }) =>
    labelled(`job ${job}, by ${by}`, `${held ? 'held' : 'may run'}, ${priority ?? 'normal'} priority`),
};

const pluralize = (count: number, what: string): string => `${count} ${what}${count === 1 ? '' : 's'}`;
const labelled = (text: string, label: string): string => (label === '' ? text : `${text}: ${label}`);

function formatNames(names: readonly string[]): string {
  const more = names.length - namesShown;
  return `${names.slice(0, namesShown).join(', ')}${more > 0 ? ` and ${more} more` : ''}`;
}

/** Lists the command's strings, numbers and booleans by name, such as `job 81`. */
const formatFields = (command: Command): string =>
  Object.entries(command)
    .filter(([name, value]) => name !== 'type' && ['string', 'number', 'boolean'].includes(typeof value))
    .map((field) => field.join(' '))
    .join(', ');

export function formatLogCommand(command: Command, membership: MembershipSet): string {
  const write = (formatters[command.type] ?? formatFields) as (
    command: Command,
    machineOf: (session: SessionId) => string,
  ) => string;
  const text = write(command, (session) => nodeRef(membership, ownerOf(session)).name);
  return text.length <= charsMax ? text : `${text.slice(0, charsMax - 1)}…`;
}
