/** Schemas that stored records and requests between machines have in common. */
import * as z from 'zod/mini';
import { isFailure, storedFailure, type Failure } from '../../shared/domain/failure.ts';
import type { NodeId, JobId, Slot, WallTime, ContentHash, FencingToken } from '../../shared/domain/ids.ts';
import { isObject } from '../../shared/domain/json.ts';
import { english, isMessage, storedText, type Text } from '../../shared/language/message.ts';

/** Gives a string or number its branded type. */
const branded = <Brand>(schema: z.ZodMiniType) => schema as z.ZodMiniType<Brand>;

export const KiB = 1_024;
export const MiB = 1_024 * KiB;

export const count = z.int().check(z.gte(0));
export const port = count.check(z.gte(1), z.lte(65_535));
/** The mark of a record that has had only one format. */
export const version = z.literal(1);
export const text = (charsMax: number) => z.string().check(z.maxLength(charsMax));
/** A text for display, which is cut instead of refused if it is too long. */
export const clipped = (charsMax: number) =>
  z.pipe(
    z.string(),
    z.transform((value) => value.slice(0, charsMax)),
  );
export const uuid = z.string().check(z.regex(/^[0-9a-f-]{36}$/i));
export const nodeIdField = branded<NodeId>(z.string());
export const jobIdField = branded<JobId>(count);
export const slotField = branded<Slot>(count);
export const timeField = branded<WallTime>(z.number());
export const hashField = branded<ContentHash>(z.string().check(z.regex(/^[0-9a-f]{64}$/)));
export const attemptKeyField = z.object({
  job: jobIdField,
  index: count,
  attempt: count,
  token: branded<FencingToken>(count),
});

/** A field that may be missing, as in older records, and that is not worth refusing the whole for. */
export const orElse = <Value, const Fallback>(schema: z.ZodMiniType<Value>, fallback: Fallback) =>
  z.catch<z.ZodMiniType<Value | Fallback>>(schema, () => fallback) as z.ZodMiniType<Value | Fallback>;
export const ifValid = <Value>(schema: z.ZodMiniType<Value>) => z.catch(z.optional(schema), undefined);
export const flag = orElse(z.boolean(), false);

/** A list without its invalid elements; empty if it is no list. */
export const validElements = <Value>(
  schema: z.ZodMiniType<Value>,
  countMax = Infinity,
): z.ZodMiniType<readonly Value[]> =>
  z.pipe(
    orElse(z.array(z.unknown()), []),
    z.transform((values) =>
      values.slice(0, countMax).flatMap((value) => {
        const { success, data } = z.safeParse(schema, value);
        return success ? [data] : [];
      }),
    ),
  );

/** A field with a parser of its own, which returns null for an invalid value. */
export const parsedBy = <Value>(parse: (value: unknown) => Value | null): z.ZodMiniType<Value> =>
  z.transform(parse).check(z.refine((value) => value !== null)) as z.ZodMiniType<Value>;

/** Values by name. Unlike `z.record`, this keeps the name `__proto__`, which a user may choose like any other. */
export function byName<Value>(schema: z.ZodMiniType<Value>): z.ZodMiniType<Record<string, Value>> {
  const entries = z.array(z.tuple([z.string(), schema]));
  return parsedBy((value) => {
    const { data } = entries.safeParse(isObject(value) && Object.entries(value));
    return data === undefined ? null : (Object.fromEntries(data) as Record<string, Value>);
  });
}

/** A message from a record or from another machine. */
export const textField = (charsMax = Infinity): z.ZodMiniType<Text> =>
  z.pipe(
    z.union([z.string(), z.custom<Text>(isMessage)]),
    z.transform((value) => storedText(english(value).length > charsMax ? english(value).slice(0, charsMax) : value)),
  );

/** Sentences for the user about an attempt's results. */
export const remarksField = validElements(textField(1_000), 20);
export const signedPartField = z.object({ task: z.int(), files: z.string(), signature: z.string() });
/** The hashes of one task's unread files. `files` is JSON text, so that the signature covers exact bytes. */
export type SignedPart = z.infer<typeof signedPartField>;

/** Rows of a receiver, bytes per millisecond and a time: the age in a message, the wall time in a file. */
export const linkRatesMax = 64;
export const linkRatesField = z
  .array(z.tuple([z.string(), z.number().check(z.positive()), z.number()]))
  .check(z.maxLength(linkRatesMax));

export const failureField = parsedBy<Failure>((value) => (isFailure(value) ? storedFailure(value) : null));

/** Addresses by member. */
export const addressListsField = orElse(z.record(z.string(), validElements(z.string())), {});
