/** How messages are stored, and sent to other machines: as English text, which every release can read. */
import * as z from 'zod/mini';
import { textSchema } from '../../shared/contract/common-schemas.ts';
import { contract } from '../../shared/contract/contract.ts';
import { isObject } from '../../shared/domain/json.ts';
import { nodeMessages } from '../../shared/language/english/node/messages.ts';
import {
  english,
  isMessage,
  mapMessages,
  mapValues,
  messageOf,
  storedText,
  type Message,
  type MessageForm,
  type Text,
  type Unrendered,
} from '../../shared/language/message.ts';
import { parsedBy } from './fields.ts';

/** Beside its English texts, a document may carry their forms here, each under the same path. */
const formsField = '$texts';
const depthMax = 16;

/** Adds the forms of a document's messages, so that its reader can show them in any language. */
export function withForms(document: object): object {
  const forms = formsOf(document);
  return forms === undefined ? document : { ...document, [formsField]: forms };
}

const plainForm = ({ form }: Message): unknown => mapMessages(form, plainForm);

function formsOf(value: unknown): unknown {
  if (isMessage(value)) return plainForm(value);
  return mapMessages(value, plainForm) === value ? undefined : mapValues(value as Record<string, unknown>, formsOf);
}

/** The inverse of `withForms`. A form counts only if this machine's catalog gives the same English text. */
export function restoreMessages(document: unknown): unknown {
  if (!isObject(document)) return document;
  const { [formsField]: forms, ...rest } = document;
  return restore(rest, forms, depthMax);
}

function restore(value: unknown, forms: unknown, depth: number): unknown {
  if (!isObject(forms) || depth === 0) return value;
  if (Array.isArray(value)) return value.map((item, at) => restore(item, forms[at], depth - 1));
  if (isObject(value)) return mapValues(value, (field, name) => restore(field, forms[name], depth - 1));
  if (typeof value !== 'string' || value === '') return value;
  const message = parseMessage(forms, { chars: value.length * depthMax }, depthMax);
  return english(message) === value ? message : value;
}

const formSchema = z.discriminatedUnion('type', [
  z.object({
    type: z.literal('catalog'),
    id: z.string().check(z.refine((id) => Object.hasOwn(nodeMessages, id))),
    values: z.record(z.string(), z.unknown()),
  }),
  z.object({ type: z.literal('list'), parts: z.array(z.unknown()), separator: z.string().check(z.maxLength(10)) }),
  z.object({ type: z.literal('amount'), digits: z.string(), unit: z.string() }),
  z.object({ type: z.literal('capitalized'), of: z.unknown() }),
  z.object({ type: z.literal('stored'), text: z.string() }),
]);

/** An invalid part becomes empty. The budget bounds the work, since a template may repeat a value at each depth. */
function parseMessage(received: unknown, budget: { chars: number }, depth: number): Text {
  if (typeof received === 'string' || typeof received === 'number') return String(received);
  const form = depth > 0 && --budget.chars > 0 ? formSchema.safeParse(received).data : undefined;
  if (form === undefined) return '';
  const part = (value: unknown): Text => parseMessage(value, budget, depth - 1);
  if (form.type === 'list') form.parts = form.parts.map(part);
  if (form.type === 'capitalized') form.of = part(form.of);
  if (form.type === 'catalog') {
    const names = nodeMessages[form.id as keyof typeof nodeMessages].match(/(?<=\{)\w+(?=\})/g) ?? [];
    form.values = Object.fromEntries(names.map((name) => [name, part(form.values[name])]));
  }
  const message = messageOf(form as MessageForm);
  return (budget.chars -= english(message).length) < 0 ? '' : message;
}

/** Reads a type of the API from a record or from another machine, with its texts as messages. */
export const withTexts = <Value>(schema: z.ZodMiniType<Value>): z.ZodMiniType<Unrendered<Value>> =>
  z.union([
    z.pipe(
      schema,
      z.transform((value) => markTexts(schema, value)),
    ),
    // The schema itself refuses the messages that `restoreMessages` has made.
    parsedBy((value) => {
      const { success, data } = schema.safeParse(english(value));
      return success ? markTexts(schema, data, value) : null;
    }),
  ]) as z.ZodMiniType<Unrendered<Value>>;

/** The same for the unchecked output of an API procedure. */
export function withTextsOf(procedure: string, output: unknown): unknown {
  const [area = '', name = ''] = procedure.split('.');
  const found = (contract as Record<string, Record<string, { readonly '~orpc': { readonly outputSchema?: unknown } }>>)[
    area
  ]?.[name];
  return markTexts(found?.['~orpc'].outputSchema as z.core.$ZodType | undefined, output);
}

/** Makes a message of each string that the schema declares as a text. `original` may have one there already. */
export function markTexts(schema: z.core.$ZodType | undefined, value: unknown, original = value): unknown {
  if (schema === undefined) return value;
  if (schema === textSchema || schema._zod.parent === textSchema)
    return typeof value === 'string' ? storedText(isMessage(original) ? original : value) : value;
  const { def } = (schema as z.core.$ZodTypes)._zod;
  const at = (key: string | number): unknown => Reflect.get(Object(original) as object, key);
  if (def.type === 'array' && Array.isArray(value))
    return value.map((item, index) => markTexts(def.element, item, at(index)));
  if (def.type === 'object' && isObject(value))
    return mapValues(value, (field, name) =>
      Object.hasOwn(def.shape, name) ? markTexts(def.shape[name], field, at(name)) : field,
    );
  return 'innerType' in def ? markTexts(def.innerType, value, original) : value;
}
