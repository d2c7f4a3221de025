import type { SchemaField, FieldsOf, SchemaType, VariantsOf } from '../core/state-machine/schema.ts';
import { bool, double, text, uint53, stringEnum, type Codec } from './codec.ts';
import { list, message, nullable, optional, required, textRecord, union } from './composite-codecs.ts';
import type { Field as WireField } from './composite-codecs.ts';

type AnyFields = Readonly<Record<string, SchemaField<unknown>>>;

/** Builds the codec for a record whose fields are declared in `core`. */
export const codecFromFields = <Value extends object>(name: string, fields: FieldsOf<Value>): Codec<Value> =>
  messageOf(name, fields) as Codec<unknown> as Codec<Value>;

export const variantCodec = <Value extends { readonly type: string }>(
  name: string,
  variants: VariantsOf<Value>,
): Codec<Value> => {
  const members = Object.entries<readonly [number, string, AnyFields]>(variants).map(
    ([type, [number, each, fields]]) => [type, [number, messageOf(each, fields)]] as const,
  );
  return union(name, 'type', Object.fromEntries(members)) as Codec<unknown> as Codec<Value>;
};

const messageOf = (name: string, fields: AnyFields): ReturnType<typeof message> =>
  message(name, Object.fromEntries(Object.entries(fields).map(([each, field]) => [each, wireField(field)])));

function wireField({ number, presence, countMax, form }: SchemaField<unknown>): WireField<unknown> {
  const codec = codecOfForm(form);
  switch (presence) {
    case 'required':
      return required(number, codec);
    case 'nullable':
      return nullable(number, codec);
    case 'optional':
      return optional(number, codec);
    case 'list':
      return list(number, codec, countMax);
  }
}

function codecOfForm(form: SchemaType): Codec<unknown> {
  switch (form.type) {
    case 'text':
      return text(form.charsMax);
    case 'count':
      return uint53();
    case 'number':
      return double();
    case 'flag':
      return bool;
    case 'word':
      return stringEnum(...form.words);
    case 'text-record': {
      const each = text(form.charsMax);
      return textRecord({ key: each, value: each, countMax: form.countMax });
    }
    case 'boxed-list':
      return boxedListCodec(form.name, codecOfForm(form.of), form.countMax);
    case 'record':
      return messageOf(form.name, form.fields);
  }
}

/** Wraps a list in its own message so that it can be absent; a bare repeated field cannot distinguish absent from empty. */
export function boxedListCodec<Value>(name: string, of: Codec<Value>, countMax: number): Codec<readonly Value[]> {
  const box = message(name, { values: list(1, of, countMax) });
  return {
    ...box,
    write: (writer, values) => box.write(writer, { values }),
    read: (reader) => box.read(reader).values,
  };
}
