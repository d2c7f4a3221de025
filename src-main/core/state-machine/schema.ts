import {
  isCount,
  isFlag,
  isNumber,
  isText,
  listOf,
  objectOf,
  oneOf,
  optional,
  orNull,
  textRecord,
} from './shape-guards.ts';
import type { Shape } from './shape-guards.ts';

/**
 * Schemas, with bounds, for what the log and snapshots hold. The wire codec, snapshot validation and the order of
 * fields in a snapshot are derived from them.
 */
export type SchemaType =
  | { readonly type: 'text'; readonly charsMax: number }
  | { readonly type: 'count' | 'number' | 'flag' }
  | {
      readonly type: 'word';
      readonly words: readonly string[];
      readonly newer: Readonly<Record<string, LevelRequirement>>;
    }
  /** A map from strings to strings. */
  | { readonly type: 'text-record'; readonly charsMax: number; readonly countMax: number }
  /** A list wrapped in its own message, so that an absent list can be told from an empty one. */
  | { readonly type: 'boxed-list'; readonly name: string; readonly of: SchemaType; readonly countMax: number }
  | { readonly type: 'record'; readonly name: string; readonly fields: Readonly<Record<string, SchemaField<unknown>>> };

/** A schema type together with the type guard that validates external values against it. */
export interface Schema<Value> {
  readonly form: SchemaType;
  readonly is: Shape<Value>;
}

const schema = <Value>(form: SchemaType, is: Shape<never> | Shape<unknown>): Schema<Value> => ({
  form,
  is: is as Shape<Value>,
});

export const text = <Value extends string = string>(charsMax: number): Schema<Value> =>
  schema({ type: 'text', charsMax }, isText);
export const count: Schema<number> = schema({ type: 'count' }, isCount);
/** A finite number, positive or negative. */
export const number: Schema<number> = schema({ type: 'number' }, isNumber);
export const flag: Schema<boolean> = schema({ type: 'flag' }, isFlag);
/**
 * An enum, numbered from 1 in the order given. Only ever append values, and list in `newer` those that older versions
 * do not know.
 */
export const enumeration = <Word extends string>(
  words: readonly Word[],
  newer: Readonly<Record<string, LevelRequirement>> = {},
): Schema<Word> => schema({ type: 'word', words, newer }, oneOf(words));
export const stringMap = (charsMax: number, countMax: number): Schema<Readonly<Record<string, string>>> =>
  schema({ type: 'text-record', charsMax, countMax }, textRecord);
export const boxedList = <Value>(name: string, of: Schema<Value>, countMax: number): Schema<readonly Value[]> =>
  schema({ type: 'boxed-list', name, of: of.form, countMax }, listOf(of.is));

export const record = <Value extends object>(name: string, fields: FieldsOf<Value>): Schema<Value> =>
  schema({ type: 'record', name, fields }, objectOf<Value>(shapesOf(fields)));

/** The feature level that a value needs. `what` is the subject of the error message shown below that level. */
export interface LevelRequirement {
  readonly level: number;
  readonly what: string;
}

/** A field of a record. `number`, its wire tag, never changes and is never reused. */
export interface SchemaField<Value> extends Schema<Value> {
  readonly number: number;
  readonly presence: 'required' | 'nullable' | 'optional' | 'list';
  readonly countMax: number;
  /** With a bare level, the error message names the field. */
  readonly since: LevelRequirement | number | null;
}

const field = { countMax: 1, since: null };

export const required = <Value>(at: number, { form, is }: Schema<Value>): SchemaField<Value> => ({
  ...{ ...field, number: at, presence: 'required' },
  ...{ form, is },
});
export const nullable = <Value>(at: number, { form, is }: Schema<Value>): SchemaField<Value | null> => ({
  ...{ ...field, number: at, presence: 'nullable' },
  ...{ form, is: orNull(is) },
});
/** An optional field added in a later version, which is absent in data written by earlier ones. */
export const added = <Value>(
  at: number,
  { form, is }: Schema<Value>,
  since: LevelRequirement | number | null,
): SchemaField<Value | undefined> => ({
  ...{ ...field, number: at, presence: 'optional', since },
  ...{ form, is: optional(is) },
});
export const list = <Value>(
  at: number,
  { form, is }: Schema<Value>,
  countMax: number,
): SchemaField<readonly Value[]> => ({
  ...{ ...field, number: at, presence: 'list', countMax },
  ...{ form, is: listOf(is) },
});

export type FieldsOf<Value extends object> = { readonly [Name in keyof Value]-?: SchemaField<Value[Name]> };

/** Returns the type guards of the fields, for `objectOf`. */
export const shapesOf = <Value extends object>(
  fields: FieldsOf<Value>,
): { readonly [Name in keyof Value]-?: Shape<Value[Name]> } =>
  Object.fromEntries(Object.entries<SchemaField<unknown>>(fields).map(([name, { is }]) => [name, is])) as never;

export const highestRequirement = (
  requirements: Iterable<LevelRequirement | null | undefined>,
): LevelRequirement | null => {
  let newest: LevelRequirement | null = null;
  for (const requirement of requirements)
    if (requirement && requirement.level > (newest?.level ?? 0)) newest = requirement;
  return newest;
};

/** Returns the highest feature level that any field of the value needs; null if every version understands it. */
export function requiredLevelIn<Value extends object>(fields: FieldsOf<Value>, value: Value): LevelRequirement | null {
  const requirements: (LevelRequirement | null | undefined)[] = [];
  for (const name in fields) {
    const { since, form } = fields[name];
    const fieldValue = value[name];
    if (fieldValue === undefined) continue;
    requirements.push(typeof since === 'number' ? { level: since, what: `“${name}”` } : since);
    if (form.type === 'word' && typeof fieldValue === 'string') requirements.push(form.newer[fieldValue]);
    if (form.type === 'record' && typeof fieldValue === 'object')
      requirements.push(requiredLevelIn(form.fields, fieldValue as object));
  }
  return highestRequirement(requirements);
}

/** A union discriminated by `type`. Each variant has a wire number, a wire name and its other fields. */
export type VariantsOf<Value extends { readonly type: string }> = {
  readonly [Type in Value['type']]: readonly [
    number: number,
    name: string,
    fields: FieldsOf<Omit<Extract<Value, { readonly type: Type }>, 'type'>>,
  ];
};

type AnyFields = Readonly<Record<string, SchemaField<unknown>>>;

export const variantShape =
  <Value extends { readonly type: string }>(variants: VariantsOf<Value>): Shape<Value> =>
  (value): value is Value => {
    const type: unknown = typeof value === 'object' && value !== null ? Reflect.get(value, 'type') : undefined;
    if (typeof type !== 'string' || !Object.hasOwn(variants, type)) return false;
    const fields: AnyFields = variants[type as Value['type']][2];
    return Object.entries(fields).every(([name, { is }]) => is(Reflect.get(value as object, name)));
  };

/** Returns the value with its fields in schema order, so that equal values serialise identically. */
export function withFieldsInSchemaOrder<Value extends { readonly type: string }>(
  variants: VariantsOf<Value>,
  value: Value,
): Value {
  const names = Object.keys(variants[value.type as Value['type']][2]);
  return Object.fromEntries(['type', ...names].map((name) => [name, Reflect.get(value, name)])) as unknown as Value;
}
