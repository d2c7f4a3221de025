import { nodeId, type NodeId } from '../../../shared/domain/ids.ts';
import type { Role } from '../../../shared/domain/member.ts';
import { english } from '../../../shared/language/message.ts';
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

/** Checks R1: observers acquire and change nothing, and no other member is refused because of its role. */
export class PermissionChecker implements Checker {
  readonly name = 'rights';
  readonly #fail: ReportViolation;
  /** Returns null for a machine that was ever removed: its last requests may arrive when it has no role at all. */
  readonly #roleOf: (node: NodeId) => Role | null;

  constructor(fail: ReportViolation, roleOf: (node: NodeId) => Role | null) {
    this.#fail = fail;
    this.#roleOf = roleOf;
  }

  onAgreed({ slot, request, result }: AgreedEntry): void {
    if (request === null || request.sequence === 0) return;
    const { client, command } = request;
    const role = this.#roleOf(nodeId(client.slice(0, client.indexOf('#'))));
    if (role === null) return;
    if (role === 'observer' && isForbiddenToObservers(command)) {
      if (result.type !== 'refused')
        this.#fail('rights', `slot ${slot}: ${command.type} of ${client} takes effect, which may only look on`);
    } else if (result.type === 'refused' && result.failure.code === 'not-authorised') {
      this.#fail('rights', `slot ${slot}: ${command.type} of ${client} is refused: ${english(result.failure.message)}`);
    }
  }
}
