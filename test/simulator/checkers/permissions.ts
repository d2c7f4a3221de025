import { nodeId, type JobId, type NodeId } from '../../../shared/domain/ids.ts';
import type { Role } from '../../../shared/domain/member.ts';
import { english } from '../../../shared/language/message.ts';
import { level40 } from '../../released-levels.ts';
import type { Command } from '../../../src-main/core/state-machine/command.ts';
import type { AgreedEntry, ReportViolation, Checker } from './checker.ts';

const nonObserverCommands: ReadonlySet<Command['type']> = new Set([
  ...([
    'job-submitted',
    'tasks-cancelled',
    'tasks-retried',
    'job-arranged',
    'tasks-taken',
    'lock-force-released',
    'rank-pinned',
  ] as const),
  ...(['messages-put', 'message-wanted', 'queue-purged', 'messages-retried'] as const),
]);

/**
 * Whether observers may not issue this command. Written independently of the product's table, since that is what is
 * being checked.
 */
function isForbiddenToObservers(command: Command): boolean {
  switch (command.type) {
    case 'lock-requested':
    case 'locks-requested':
      return !command.owner.startsWith('attempt:');
    case 'kv-transacted':
      return [...command.thenOperations, ...command.elseOperations].some(({ type }) => type !== 'get');
    default:
      return nonObserverCommands.has(command.type);
  }
}

const jobControls: ReadonlySet<Command['type']> = new Set(['tasks-cancelled', 'tasks-retried', 'job-arranged']);

/**
 * Checks R1: observers acquire and change nothing, only admins control the jobs of others, and no other request is refused because of
 * a role.
 */
export class PermissionChecker implements Checker {
  readonly name = 'rights';
  readonly #fail: ReportViolation;
  /** Returns null for a machine that was ever removed: its last requests may arrive when it has no role at all. */
  readonly #roleOf: (node: NodeId) => Role | null;
  readonly #submitters = new Map<JobId, NodeId>();
  #level = 0;

  constructor(fail: ReportViolation, roleOf: (node: NodeId) => Role | null) {
    this.#fail = fail;
    this.#roleOf = roleOf;
  }

  onAgreed({ slot, request, result, events }: AgreedEntry): void {
    if (request === null) return;
    const { client, sequence, command } = request;
    if (command.type === 'level-raised' && result.type !== 'refused')
      this.#level = Math.max(this.#level, command.level);
    for (const event of events) if (event.type === 'job-submitted') this.#submitters.set(event.job, event.submitter);
    if (sequence === 0) return;
    const node = nodeId(client.slice(0, client.indexOf('#')));
    const role = this.#roleOf(node);
    if (role === null) return;
    if (this.#isForbidden(node, role, command)) {
      if (result.type !== 'refused')
        this.#fail('rights', `slot ${slot}: ${command.type} of ${client} takes effect, which its role forbids`);
    } else if (result.type === 'refused' && result.failure.code === 'not-authorised') {
      this.#fail('rights', `slot ${slot}: ${command.type} of ${client} is refused: ${english(result.failure.message)}`);
    }
  }

  #isForbidden(node: NodeId, role: Role, command: Command): boolean {
    if (role === 'observer') return isForbiddenToObservers(command);
    if (role === 'admin' || this.#level < level40) return false;
    return jobControls.has(command.type) && 'job' in command && this.#submitters.get(command.job) !== node;
  }
}
