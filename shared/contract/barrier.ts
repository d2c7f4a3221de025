import { eventIterator } from '@orpc/contract';
import * as z from 'zod/mini';
import { procedure } from './common-schemas.ts';

const count = z.int().check(z.gte(0));

/** A barrier as one participant has seen it, up to the revision `through`. */
const barrierStateSchema = z.object({
  through: count,
  /** `away`: it has lost its session during its round. `back`: it has got another. */
  place: z.enum(['outside', 'inside', 'away', 'back', 'finished']),
  /** The number of participants that are inside. */
  arrived: count,
  /** The revision at which the barrier opened; 0 while it is closed. */
  openedAt: count,
  /** The revision at which it opened for this participant, which may then start its work; 0 until then. */
  round: count,
  /** How many participants of that round have not finished, and the machines of those that are away. */
  unfinished: count,
  away: z.array(z.string()),
});
export type BarrierState = z.infer<typeof barrierStateSchema>;

export const barrier = procedure
  .input(
    z.object({
      name: z.string().check(z.maxLength(200)),
      parties: z.int().check(z.gte(1), z.lte(1_000)),
      /** A random name for this participant in this round. */
      participant: z.string().check(z.regex(/^[\w-]{8,64}$/)),
      /** The last frame of its previous call. */
      state: z.optional(barrierStateSchema),
      /** It has done its work, and waits until `unfinished` is 0. */
      isDone: z._default(z.boolean(), false),
    }),
  )
  .output(eventIterator(barrierStateSchema));
