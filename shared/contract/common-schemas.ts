import { oc } from '@orpc/contract';
import * as z from 'zod/mini';
import { failureCodes } from '../domain/failure.ts';
import type { RenderedText } from '../language/message.ts';
import { fencesMax } from '../domain/fence.ts';

/** A text for users. Services give a message, which the API renders for its caller. */
export const textSchema: z.ZodMiniType<string | RenderedText, string | RenderedText> = z.string();

export const failureSchema = z.object({
  code: z.enum(failureCodes),
  message: textSchema,
  hint: z.optional(textSchema),
});

/**
 * Every procedure may fail with `FAILURE`, whose data is the `Failure` itself. Callers match on its code, never on its
 * message.
 */
export const procedure = oc.errors({ FAILURE: { data: failureSchema } });

/** The source and freshness of a response. A UI that shows the data should show this with it. */
export const provenanceSchema = z.object({
  /**
   * `quorum`: read through the coordinator. `local`: this machine is the authority. `stale`: last known value, no
   * coordinator is reachable. `gossip`: only a hint.
   */
  consistency: z.enum(['quorum', 'local', 'gossip', 'stale']),
  /** Milliseconds since the source was last heard from. */
  ageMs: z.number(),
  /** The last log slot that this view reflects. */
  slot: z.number(),
});
export type Provenance = z.infer<typeof provenanceSchema>;

/**
 * One frame of a live view: the whole view with a sequence number. The source coalesces changes to a sustained rate of
 * at most ten frames a second.
 */
export const viewOf = <Schema extends z.ZodMiniType>(schema: Schema) =>
  z.object({ sequence: z.number(), provenance: provenanceSchema, view: schema });

export interface Frame<View> {
  readonly sequence: number;
  readonly provenance: Provenance;
  readonly view: View;
}

export const nodeRefSchema = z.object({ id: z.string(), name: z.string() });
export const wallTimeSchema = z.number();

/** The input field of the procedures for which `isFenced` holds. */
export const fencedFields = {
  /** The `fences` of the locks that enclose this write. It fails with `precondition-failed` if one of them has been lost. */
  fences: z.optional(z.array(z.string().check(z.maxLength(8_192))).check(z.maxLength(fencesMax))),
};

/** Text that is stored as UTF-8, which would replace a lone surrogate. Python and the command line keep raw bytes as those. */
export const unicodeText = (charsMax: number) =>
  z
    .string()
    .check(
      z.maxLength(charsMax),
      z.regex(/^\P{Cs}*$/u, 'has only UTF-8 text; encode other bytes, such as with base64'),
    );
