import { usageError } from '../../../shared/domain/failure.ts';
import { flagName, jobFields, type FieldKind, type JobField } from '../../../shared/domain/job-fields.ts';
import { findClosestWord } from '../../../shared/domain/did-you-mean.ts';
import { msg } from '../../../shared/language/msg.ts';

type Kind = FieldKind['type'];

/** A field's key in a job file: its flag without the leading dashes. */
export const jobFileKeyOf = (field: Pick<JobField, 'flag'>): string => flagName(field).slice(2);

/** Maps job file keys to the submission's field names and value kinds. */
export const fieldKeys: ReadonlyMap<string, { readonly name: string; readonly kind: FieldKind }> = new Map(
  Object.entries<JobField>(jobFields).map(([name, field]) => [jobFileKeyOf(field), { name, kind: field.kind }]),
);

/** The keys that expand a job into many tasks. */
export const eachKeys: ReadonlyMap<string, Kind> = new Map([
  ['each-file', 'texts'],
  ['each-line', 'text'],
  ['each-row', 'text'],
  ['each-message', 'text'],
  ['each-machine', 'switch'],
  ['array', 'text'],
  ['encoding', 'text'],
  ['no-header', 'switch'],
]);

/** The keys that schedule a job. */
export const scheduleKeys: ReadonlyMap<string, Kind> = new Map([
  ['watch', 'text'],
  ['every', 'text'],
  ['at', 'text'],
  ['missed', 'text'],
  ['overlap', 'switch'],
]);

/** Every top-level key of a job file. */
export const allKeys = [
  'command',
  'steps',
  'each-result',
  'fields',
  'title',
  'about',
  ...fieldKeys.keys(),
  ...eachKeys.keys(),
  ...scheduleKeys.keys(),
];

/** Maps key names used by other tools to Skein's. */
const keySynonyms = new Map([
  ['run', 'command'],
  ['script', 'command'],
  ['cmd', 'command'],
  ['args', 'command'],
  ['environment', 'env'],
  ['files', 'each-file'],
  ['matrix', 'each'],
  ['folder', 'cwd'],
  ['working-dir', 'cwd'],
  ['working-directory', 'cwd'],
  ['runs-on', 'needs'],
  ['timeout-minutes', 'timeout'],
  ['depends-on', 'after'],
  ['schedule', 'every'],
  ['cron', 'every'],
  ['repeat', 'every'],
  ['jobs', 'steps'],
  ['stages', 'steps'],
  ['services', 'steps'],
]);

/** The kind of value that a key takes. Throws `bad-input` for an unknown key, suggesting the closest one. */
export function kindOfKey(key: string): Kind {
  const kind = fieldKeys.get(key)?.kind.type ?? eachKeys.get(key) ?? scheduleKeys.get(key);
  if (kind !== undefined) return kind;
  const plain = key.replace(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`).replaceAll('_', '-');
  const suggestion = keySynonyms.get(plain) ?? findClosestWord(allKeys, plain);
  throw usageError(
    msg('jobFile.unknownKey', { key }),
    suggestion === null ? msg('jobFile.keysAreFlags') : msg('jobFile.didYouMean', { suggestion }),
  );
}
