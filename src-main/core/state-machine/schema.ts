import type { Text } from '../../../shared/language/message.ts';

/**
 * Schemas for what the log and snapshots hold. The wire codec, the validation of snapshots and the order of fields in a
 * snapshot are derived from them.
 */

/** The types that the wire can carry. Their bounds apply only there. */
export type SentType =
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
  | { readonly type: 'boxed-list'; readonly name: string; readonly of: SentType; readonly countMax: number }
  | { readonly type: 'record'; readonly name: string; readonly fields: AnyFields }
  /** A union. The field `tag` names the variant, which has a wire number, a wire name and its other fields. */
  | {
      readonly type: 'variants';
      readonly name: string;
      readonly tag: string;
      readonly variants: Readonly<Record<string, readonly [number, string, AnyFields]>>;
    };

/** Snapshots are JSON, which needs no numbers or bounds. */
export type StoredType =
  | SentType
  | { readonly type: 'optional' | 'nullable' | 'list'; readonly of: StoredType }
  | { readonly type: 'tuple' | 'any-of'; readonly of: readonly StoredType[] }
  | { readonly type: 'object'; readonly fields: Readonly<Record<string, StoredSchema<unknown>>> };

export interface StoredSchema<Value> {
  readonly form: StoredType;
  /** Never set: it only carries the type. */
  readonly value?: readonly [Value];
}
export interface Schema<Value> extends StoredSchema<Value> {
  readonly form: SentType;
}
export type ValueOf<Of> = Of extends StoredSchema<infer Value> ? Value : never;

export const text = <Value extends string = string>(charsMax = Infinity): Schema<Value> => ({
  form: { type: 'text', charsMax },
});
/** A non-negative integer. */
export const count: Schema<number> = { form: { type: 'count' } };
/** A finite number, positive or negative. */
export const number: Schema<number> = { form: { type: 'number' } };
export const flag: Schema<boolean> = { form: { type: 'flag' } };

/**
 * An enum, numbered from 1 in the order given. Only ever append values, and list in `newer` those that older versions
 * do not know.
 */
export const enumeration = <const Word extends string>(
  words: readonly Word[],
  newer: Readonly<Record<string, LevelRequirement>> = {},
): Schema<Word> => ({ form: { type: 'word', words, newer } });

export const stringMap = (charsMax: number, countMax: number): Schema<Readonly<Record<string, string>>> => ({
  form: { type: 'text-record', charsMax, countMax },
});
export const boxedList = <Value>(name: string, of: Schema<Value>, countMax: number): Schema<readonly Value[]> => ({
  form: { type: 'boxed-list', name, of: of.form, countMax },
});
export const record = <Value extends object>(name: string, fields: FieldsOf<Value>): Schema<Value> => ({
  form: { type: 'record', name, fields },
});

export type VariantsOf<Value extends Record<Tag, string>, Tag extends string = 'type'> = {
  readonly [Type in Value[Tag]]: readonly [
    number: number,
    name: string,
    fields: FieldsOf<Omit<Extract<Value, Readonly<Record<Tag, Type>>>, Tag>>,
  ];
};
export const union = <Value extends Record<Tag, string>, Tag extends string = 'type'>(
  name: string,
  tag: Tag,
  variants: VariantsOf<Value, Tag>,
): Schema<Value> => ({ form: { type: 'variants', name, tag, variants } });

/** The feature level that a value needs. `what` is the subject of the error message shown below that level. */
export interface LevelRequirement {
  readonly level: number;
  readonly what: Text;
}

/** A field of a record. `number`, its wire tag, never changes and is never reused. */
export interface SchemaField<Value> extends StoredSchema<Value> {
  readonly number: number;
  readonly presence: 'required' | 'nullable' | 'optional' | 'list';
  /** The type of its value, or of each element. */
  readonly of: SentType;
  readonly countMax: number;
  /** With a bare level, the error message names the field. */
  readonly since: LevelRequirement | number | null;
}
export type FieldsOf<Value extends object> = { readonly [Name in keyof Value]-?: SchemaField<Value[Name]> };
export type AnyFields = Readonly<Record<string, SchemaField<unknown>>>;

const field = <Value>(number: number, presence: SchemaField<Value>['presence'], of: SentType): SchemaField<Value> => ({
  number,
  presence,
  of,
  countMax: 1,
  since: null,
  form: presence === 'required' ? of : { type: presence, of },
});

export const required = <Value>(at: number, of: Schema<Value>): SchemaField<Value> => field(at, 'required', of.form);
export const nullable = <Value>(at: number, of: Schema<Value>): SchemaField<Value | null> =>
  field(at, 'nullable', of.form);
export const list = <Value>(at: number, of: Schema<Value>, countMax: number): SchemaField<readonly Value[]> => ({
  ...field(at, 'list', of.form),
  countMax,
});
/** An optional field, which is absent in data that earlier releases wrote. It needs `since` if the base level does not have it. */
export const added = <Value>(
  at: number,
  of: Schema<Value>,
  since: LevelRequirement | number | null = null,
): SchemaField<Value | undefined> => ({ ...field(at, 'optional', of.form), since });

export const optional = <Value>({ form }: StoredSchema<Value>): StoredSchema<Value | undefined> => ({
  form: { type: 'optional', of: form },
});
export const orNull = <Value>({ form }: StoredSchema<Value>): StoredSchema<Value | null> => ({
  form: { type: 'nullable', of: form },
});
export const listOf = <Value>({ form }: StoredSchema<Value>): StoredSchema<readonly Value[]> => ({
  form: { type: 'list', of: form },
});
/** An array with these elements, in this order. Optional ones may be left out at its end. */
export const tupleOf = <Row extends readonly unknown[]>(
  ...of: { readonly [At in keyof Row]: StoredSchema<Row[At]> }
): StoredSchema<Readonly<Row>> => ({ form: { type: 'tuple', of: of.map(({ form }) => form) } });
export const anyOf = <Value>(...of: readonly StoredSchema<Value>[]): StoredSchema<Value> => ({
  form: { type: 'any-of', of: of.map(({ form }) => form) },
});
/** An object with these fields. Further ones are ignored. */
export const objectOf = <Value extends object>(fields: {
  readonly [Name in keyof Value]-?: StoredSchema<Value[Name]>;
}): StoredSchema<Value> => ({ form: { type: 'object', fields } });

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
    const { since, of: form } = fields[name];
    const fieldValue = value[name];
    if (fieldValue === undefined) continue;
    requirements.push(typeof since === 'number' ? { level: since, what: `“${name}”` } : since);
    if (form.type === 'word' && typeof fieldValue === 'string') requirements.push(form.newer[fieldValue]);
    if (form.type === 'record' && typeof fieldValue === 'object')
      requirements.push(requiredLevelIn(form.fields, fieldValue as object));
  }
  return highestRequirement(requirements);
}

/** Returns the value with its fields in schema order, so that equal values serialise identically. */
export function withFieldsInSchemaOrder<Value extends { readonly type: string }>(
  variants: VariantsOf<Value>,
  value: Value,
): Value {
  const names = Object.keys(variants[value.type as Value['type']][2]);
  return Object.fromEntries(['type', ...names].map((name) => [name, Reflect.get(value, name)])) as unknown as Value;
}
