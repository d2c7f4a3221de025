import { usage } from '../../../shared/domain/failure.ts';
import { flagOf, jobFields, type FieldKind, type JobField } from '../../../shared/domain/job-fields.ts';
import { nearestOf } from '../../../shared/domain/nearest.ts';

type Kind = FieldKind['type'];

/** A flag as a key: without its dashes. */
export const keyOf = (field: Pick<JobField, 'flag'>): string => flagOf(field).slice(2);

/** Fields of a job by their keys, with their names in the contract. */
export const fieldKeys: ReadonlyMap<string, { readonly name: string; readonly kind: FieldKind }> = new Map(
  Object.entries<JobField>(jobFields).map(([name, field]) => [keyOf(field), { name, kind: field.kind }]),
);

/** What a job is repeated for. */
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

/** When it runs. */
export const laterKeys: ReadonlyMap<string, Kind> = new Map([
  ['every', 'text'],
  ['at', 'text'],
  ['missed', 'text'],
  ['overlap', 'switch'],
]);

const all = ['command', 'steps', 'fields', 'about', ...fieldKeys.keys(), ...eachKeys.keys(), ...laterKeys.keys()];

/** What other tools call it. */
const elsewhere = new Map([
  ['run', 'command'],
  ['script', 'command'],
  ['cmd', 'command'],
  ['args', 'command'],
  ['environment', 'env'],
  ['files', 'each-file'],
  ['matrix', 'each-line'],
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

/** How the value of a key is typed. Throws `bad-input` for no key, with the one that was most likely meant. */
export function kindOf(key: string): Kind {
  const kind = fieldKeys.get(key)?.kind.type ?? eachKeys.get(key) ?? laterKeys.get(key);
  if (kind !== undefined) return kind;
  const plain = key.replace(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`).replaceAll('_', '-');
  const meant = elsewhere.get(plain) ?? nearestOf(all, plain);
  throw usage(
    `there is no key “${key}”`,
    meant === null ? 'Keys are “command” and the long flags of “skein submit”.' : `Did you mean “${meant}”?`,
  );
}
