/** Describes the machines that run with one member's key, on the wire and on disk. */
import * as z from 'zod/mini';

const text = (charsMax: number) => z.string().check(z.maxLength(charsMax));

export const nodeProcess = z.object({
  /** New at each start. */
  run: z.uuid(),
  host: text(255),
  home: text(4_096),
  /** When its journal's folder was created, if that is known. */
  createdAt: z.nullable(z.number()),
  /** When its user last declared it to be the one that keeps the key. */
  keptAt: z.nullable(z.number()),
});

/** The most processes of one member that a report names. */
export const clonesMax = 8;

export const clonesField = z
  .array(z.extend(nodeProcess, { address: z.nullable(text(100)) }))
  .check(z.maxLength(clonesMax));
