import { fail, ok, toResult, toFailure, type Failure, type Result } from '../../shared/domain/failure.ts';
import type { WallTime } from '../../shared/domain/ids.ts';
import { msg } from '../../shared/language/msg.ts';
import { records } from '../formats/records.ts';
import { StoredRecord } from '../store/record.ts';
import { decodeMembership, type MembershipSet } from './membership-set.ts';
import { createGenesis, isDisplayName, nameCharsMax } from './signed-records.ts';
import type { Signer } from './signature.ts';

const fileIn = (home: string): StoredRecord<Buffer> => new StoredRecord(records.membership, home);
const contentOf = (set: MembershipSet): Buffer => Buffer.from(`${set.encode()}\n`);

/**
 * Loads the membership of this machine's swarm; null if it has none. Fails with `corrupt`, `unsupported-version` or
 * `disk-failed`.
 */
export async function openMembership(home: string): Promise<Result<MembershipSet | null>> {
  const read = await toResult(() => fileIn(home).read());
  if (!read.ok) return read;
  if (read.value === null) return ok(null);
  const decoded = decodeMembership(read.value.toString('utf8'));
  if (decoded.ok || decoded.failure.code === 'unsupported-version') return decoded;
  return fail(
    'corrupt',
    msg('join.membershipFileDamaged', { path: fileIn(home).path, message: decoded.failure.message }),
    msg('join.restoreOrRejoin'),
  );
}

export const saveMembership = (home: string, set: MembershipSet): Promise<Result<void>> =>
  toResult(() => fileIn(home).write(contentOf(set)));

/** Creates a new swarm with this machine as its only member and admin, without saving it. Fails with `bad-input`. */
export function foundSwarm(
  signer: Signer,
  options: { readonly name: string; readonly founderName: string; readonly now: WallTime },
): Result<MembershipSet> {
  for (const name of [options.name, options.founderName]) {
    const valid: boolean = isDisplayName(name);
    if (!valid) {
      return fail(
        'bad-input',
        msg('join.invalidName', { name: JSON.stringify(name.slice(0, 80)) }),
        msg('join.nameRule', { max: String(nameCharsMax) }),
      );
    }
  }
  const genesis = createGenesis(signer, {
    name: options.name,
    founderName: options.founderName,
    createdAt: options.now,
  });
  return decodeMembership(JSON.stringify({ version: 1, genesis, records: [] }));
}

/** Writes the set after every change. */
export function autosaveMembership(
  home: string,
  set: MembershipSet,
  onFailure: (failure: Failure) => void,
): { readonly stop: () => Promise<void> } {
  const file = fileIn(home);
  const unsubscribe = set.onChange(
    () => void file.write(contentOf(set)).catch((error: unknown) => onFailure(toFailure(error))),
  );
  return {
    stop: async () => {
      unsubscribe();
      await file.settled();
    },
  };
}
