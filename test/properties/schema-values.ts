import type * as z from 'zod/mini';
import type { MessageType } from '../../src-main/formats/request-type.ts';
import fc from '../seeded-check.ts';

const uuid = '00000000-0000-4000-8000-000000000000';
const texts = ['', 'a', 'a#1', '..', '__proto__', 'sh', uuid, 'f'.repeat(64), '0'.repeat(36), 'ü'.repeat(300)];
const numbers = [0, 1, 1, 2, 30_000, -1, 0.5, 2 ** 31, 2 ** 53 - 1];
const anything = fc.oneof(fc.constantFrom([], {}), fc.jsonValue({ maxDepth: 2 }));

/** JSON in the shape of a schema, with edge cases for values. `known` are texts that mean something to the receiver. */
export function valuesLike(schema: z.core.$ZodType, known: readonly string[] = []): fc.Arbitrary<unknown> {
  const { def } = (schema as z.core.$ZodTypes)._zod;
  const like = (inner: z.core.$ZodType): fc.Arbitrary<unknown> => valuesLike(inner, known);
  const fitting = (all: readonly unknown[]): fc.Arbitrary<unknown> => {
    const valid = all.filter((value) => (schema as z.ZodMiniType).safeParse(value).success);
    return fc.constantFrom(...valid, ...valid, ...valid, ...valid, ...all.slice(-1));
  };
  switch (def.type) {
    case 'string':
      return fitting([...known, ...texts]);
    case 'number':
      return fitting(numbers);
    case 'boolean':
      return fc.boolean();
    case 'literal':
      return fc.constantFrom(...def.values);
    case 'enum':
      return fc.constantFrom(...Object.values(def.entries));
    case 'never':
      return fc.constant(undefined);
    case 'object':
      return fc.record(Object.fromEntries(Object.entries(def.shape).map(([name, field]) => [name, like(field)])));
    case 'array':
      return fc.array(like(def.element), { maxLength: 3 });
    case 'tuple':
      return fc.tuple(...def.items.map(like));
    case 'record':
      return fc.dictionary(fc.constantFrom(...texts), like(def.valueType), { maxKeys: 2 });
    case 'union':
      return fc.oneof(...def.options.map(like));
    case 'optional':
    case 'default':
    case 'catch':
      return fc.option(like(def.innerType), { nil: undefined });
    case 'nullable':
      return fc.option(like(def.innerType));
    case 'readonly':
      return like(def.innerType);
    case 'pipe':
      return like(def.in._zod.def.type === 'transform' ? def.out : def.in);
    default:
      return anything;
  }
}

/** Mostly values in the shape of the schema, and some with one field replaced, or with nothing in common with it. */
export function fuzzedValues(schema: z.core.$ZodType, known?: readonly string[]): fc.Arbitrary<unknown> {
  const shaped = valuesLike(schema, known);
  const altered = fc.tuple(shaped, fc.nat(), anything).map(([value, at, other]) => {
    const names = Object.keys(Object(value) as object);
    return names.length === 0 ? other : { ...(value as object), [names[at % names.length] ?? '']: other };
  });
  return fc.oneof(
    { arbitrary: shaped, weight: 6 },
    { arbitrary: altered, weight: 3 },
    { arbitrary: anything, weight: 1 },
  );
}

export const fuzzedMessages = (type: MessageType<unknown>, known?: readonly string[]): fc.Arbitrary<Buffer> =>
  fuzzedValues(type.schema, known).map((value) => Buffer.from(JSON.stringify(value) ?? ''));
