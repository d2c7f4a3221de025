import { makeFailure, type Failure } from '../../../shared/domain/failure.ts';
import { roles, type Role } from '../../../shared/domain/member.ts';
import type { Text } from '../../../shared/language/message.ts';
import { msgToStore } from '../../../shared/language/msg.ts';

/** The roles that may submit a command to the log. SECURITY.md summarises the rules. */
export interface CommandPermission {
  readonly roles: readonly Role[];
  /** Completes the sentence “this machine may not”. */
  readonly words: Text;
}

/** For what every member needs: maintaining its session, reporting on its tasks and releasing what it holds. */
export const anyRoleMay = (words: string): CommandPermission => ({ roles, words });
export const workersMay = (words: Text): CommandPermission => ({ roles: ['submitter', 'worker', 'admin'], words });
export const adminsMay = (words: Text): CommandPermission => ({ roles: ['admin'], words });
/** For commands that the coordinator proposes itself and no member may request. */
export const onlyCoordinatorMay = (words: string): CommandPermission => ({ roles: [], words });

/** Returns a failure if this role lacks the permission, otherwise null. */
export function checkPermission(role: Role, right: CommandPermission): Failure | null {
  if (right.roles.includes(role)) return null;
  return makeFailure(
    'not-authorised',
    msgToStore('stored.roleForbids', { article: /^[aeiou]/.test(role) ? 'an' : 'a', role, action: right.words }),
    right.roles.length === 0 ? undefined : msgToStore('stored.askForOtherRole'),
  );
}
