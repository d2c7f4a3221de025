import { assertNever } from '../../../shared/assert.ts';
import type { FencingToken, LockName } from '../../../shared/domain/ids.ts';
import type { KvCompare, KvRelation } from './commands.ts';
import type { KvEntry } from './records.ts';

export type IsLockHeld = (name: LockName, token: FencingToken) => boolean;

/** Evaluates one comparison against `entry`, the current entry of its key (null if the key is missing). */
export function evaluateKvCompare(compare: KvCompare, entry: KvEntry | null, isLockHeld: IsLockHeld): boolean {
  switch (compare.type) {
    case 'value':
      return (entry !== null && entry.value === compare.value) === (compare.relation === 'equal');
    case 'revision':
      return satisfiesRelation(entry?.revision ?? 0, compare.relation, compare.revision);
    case 'created':
      return satisfiesRelation(entry?.created ?? 0, compare.relation, compare.revision);
    case 'version':
      return satisfiesRelation(entry?.version ?? 0, compare.relation, compare.version);
    case 'lock':
      return isLockHeld(compare.name, compare.token);
    default:
      return assertNever(compare);
  }
}

function satisfiesRelation(found: number, relation: KvRelation, wanted: number): boolean {
  switch (relation) {
    case 'equal':
      return found === wanted;
    case 'not-equal':
      return found !== wanted;
    case 'less':
      return found < wanted;
    case 'greater':
      return found > wanted;
    default:
      return assertNever(relation);
  }
}
