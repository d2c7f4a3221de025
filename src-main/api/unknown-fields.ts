import type { $ZodType, $ZodTypes } from 'zod/v4/core';
import { findClosestWord } from '../../shared/domain/did-you-mean.ts';
import { fail, ok, type Result } from '../../shared/domain/failure.ts';
import { english } from '../../shared/language/message.ts';
import { msg } from '../../shared/language/msg.ts';

const fieldsMax = 8;
const nameCharsMax = 60;

/** The procedures that change values, locks or queues. */
const changing =
  /^(kv\.(put|compareAndSet|delete|transact)|locks\.(?!list|watch|show)\w+|queues\.(?!list|watch|show)\w+|table\.(put|remove))$/;

/** Words that make a write conditional, here or in etcd, Redis, Consul and HTTP. */
const guardWord =
  /^(lock|token|fenc|guard|compar|check|(pre)?condition|expect|requir|revision|version|prev|match|exist)|^(cmp|cond|rev|old|before|only|create|overwrite|etag|absent|if|unless|when|cas|nx|xx|lease)$/;

/** What the command line and other libraries call our fields. */
const synonyms: ReadonlyMap<string, string> = new Map(
  Object.entries({
    timeout: 'waitMs',
    blocking: 'wait',
    try: 'wait',
    shared: 'mode',
    slots: 'permits',
    success: 'thenOperations',
    failure: 'elseOperations',
    ephemeral: 'withSession',
    rev: 'revision',
    op: 'relation',
    operator: 'relation',
  }),
);

interface UnknownField {
  readonly name: string;
  /** The fields that may stand beside it, and those that do. */
  readonly known: readonly string[];
  readonly given: object;
}

/**
 * Validation drops unknown fields, so that a later client can call an earlier node. This refuses those whose loss could
 * make a change other than the caller meant, and returns a warning for each of the others.
 */
export function checkUnknownFields(procedure: string, schema: $ZodType, input: unknown): Result<readonly string[]> {
  const fields: UnknownField[] = [];
  collect(schema, input, fields);
  const warnings = new Set<string>();
  for (const field of fields) {
    const meant = findIntended(field);
    const message = msg('input.unknownField', { procedure, name: field.name });
    const hint = meant === null ? undefined : msg('input.intendedField', { meant });
    if (changing.test(procedure) && (hint !== undefined || isGuard(field.name) || isMisplaced(procedure, field)))
      return fail('bad-input', message, hint ?? guardHint(procedure, field));
    if (warnings.size < fieldsMax)
      warnings.add(
        english([message, msg('input.fieldIgnored'), hint ?? ''])
          .join(' ')
          .trim(),
      );
  }
  return ok([...warnings]);
}

/** A message's option beside the list of messages, or the value that a key must have to be deleted. */
const isMisplaced = (procedure: string, { name, known }: UnknownField): boolean =>
  known.includes('messages')
    ? /^(key|delay|priority|retries)/.test(name)
    : procedure.startsWith('kv.') && name === 'value';

const guardHint = (procedure: string, { known }: UnknownField) =>
  procedure.startsWith('kv.') ? msg('input.guardWithCompares') : msg('input.knownFields', { known: known.join(', ') });

function collect(schema: $ZodType, value: unknown, found: UnknownField[]): void {
  if (typeof value !== 'object' || value === null) return;
  const { def } = (schema as $ZodTypes)._zod;
  if ('innerType' in def) return collect(def.innerType, value, found);
  if (def.type === 'array' && Array.isArray(value)) for (const item of value) collect(def.element, item, found);
  if (def.type === 'union' && 'type' in value) {
    const option = def.options.find(({ _zod }) => _zod.propValues?.['type']?.has(String(value.type)));
    if (option !== undefined) collect(option, value, found);
  }
  if (def.type !== 'object' || def.catchall !== undefined || Array.isArray(value)) return;
  for (const [name, item] of Object.entries(value)) {
    const field = Object.hasOwn(def.shape, name) ? def.shape[name] : undefined;
    if (field !== undefined) collect(field, item, found);
    else if (item !== undefined)
      found.push({ name: name.slice(0, nameCharsMax), known: Object.keys(def.shape), given: value });
  }
}

const wordsOf = (name: string): string[] =>
  name
    .replaceAll(/(?<=[a-z])(?=[A-Z])/g, ' ')
    .toLowerCase()
    .split(/[\s_-]+/);

const isGuard = (name: string): boolean =>
  wordsOf(name).some((word) => guardWord.test(word)) ||
  findClosestWord(['lock', 'token', 'compares', 'expected', 'revision'], name.toLowerCase()) !== null;

function findIntended({ name, known, given }: UnknownField): string | null {
  const words = wordsOf(name);
  const closest = findClosestWord(
    known.map((field) => field.toLowerCase()),
    words.join(''),
  );
  const sharesMeaning = (field: string): boolean =>
    words.some((word) => synonyms.get(word) === field) ||
    words.every((word) => wordsOf(field).includes(word)) ||
    words[0] === wordsOf(field)[0];
  return (
    known.find((field) => field.toLowerCase() === closest) ??
    known.findLast((field) => !(field in given) && sharesMeaning(field)) ??
    null
  );
}
