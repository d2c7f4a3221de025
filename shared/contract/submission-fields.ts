import * as z from 'zod/mini';
import { copiedFieldNames, jobFields, type CopiedFields } from '../domain/job-fields.ts';

export const text = (charsMax: number) => z.string().check(z.maxLength(charsMax));
export const intInRange = ({ least, most }: { readonly least: number; readonly most: number }) =>
  z.int().check(z.gte(least), z.lte(most));
const digitsSchema = intInRange({ least: 0, most: 15 });

export const copiedFieldSchemas = Object.fromEntries(
  copiedFieldNames.map((name) => {
    const { kind } = jobFields[name];
    const plain = { switch: z.boolean(), text: text(4_096), texts: z.array(text(65_536)).check(z.maxLength(100)) };
    return [name, z.optional(kind.type === 'count' ? intInRange(kind) : plain[kind.type])];
  }),
) as unknown as {
  [Name in keyof CopiedFields]-?: z.ZodMiniOptional<z.ZodMiniType<CopiedFields[Name], CopiedFields[Name]>>;
};

/** What a job has one task for. */
export const eachSchema = z.discriminatedUnion('type', [
  z.object({ type: z.literal('once') }),
  z.object({ type: z.literal('files'), globs: z.array(text(4_096)).check(z.minLength(1)) }),
  z.object({
    type: z.literal('lines'),
    lines: z.array(text(65_536)).check(z.minLength(1), z.maxLength(1_000_000)),
  }),
  z.object({
    type: z.literal('range'),
    from: z.int(),
    to: z.int(),
    step: z._default(z.int().check(z.gte(1)), 1),
    /** `{index}` gets leading zeros up to this width. */
    digits: z.optional(digitsSchema),
  }),
  z.object({
    type: z.literal('numbers'),
    numbers: z.array(z.int()).check(z.minLength(1), z.maxLength(100_000)),
    /** The zero-padded width of each number. */
    digits: z.optional(z.array(digitsSchema).check(z.maxLength(100_000))),
  }),
  /**
   * One task per row of a table: CSV as spreadsheets save it, JSON Lines or a JSON array of objects. `{column}` stands for
   * a cell. With `header: false` the first row is data too, and `true` confirms that it is not.
   */
  z.object({
    type: z.literal('rows'),
    text: text(33_554_432).check(z.minLength(1)),
    header: z.optional(z.boolean()),
  }),
  /**
   * One task per message waiting in a queue, with the message as standard input; `{}` is its first line. The
   * message is completed when its task succeeds, and requeued when the task fails permanently or is cancelled.
   */
  z.object({ type: z.literal('messages'), queue: text(200).check(z.minLength(1)) }),
  /**
   * One task for each machine in `on`, or for every eligible machine; `{machine}` is its name. Offline machines run
   * their task when they return.
   */
  z.object({ type: z.literal('machines') }),
]);
