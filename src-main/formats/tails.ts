import * as z from 'zod/mini';
import { clipped, ifValid, validElements, text, orElse } from './fields.ts';

/** How much of the end of each output stream the submitter stores, so that it outlives the worker. */
export const tailBytesMax = 64 * 1_024;
export const tailMessageBytesMax = 4 * tailBytesMax;
/** Enough paths to show the user which `--output` patterns to use next time. */
export const leftoverPathsMax = 20;

const attemptRemarksMax = 20;
const attemptRemarkCharsMax = 1_000;

/** What Skein has to say about an attempt. It travels with the end of stderr, but is no part of the program's output. */
export const attemptRemarks = validElements(clipped(attemptRemarkCharsMax), attemptRemarksMax);

/** The end of an output stream. `totalBytes` is the length of the whole stream, and `codePage` that of a Windows console. */
const tailText = z.object({
  totalBytes: z.number(),
  base64: clipped(2 * tailBytesMax),
  codePage: ifValid(z.int()),
  remarks: z.optional(attemptRemarks),
});
export type TailText = z.infer<typeof tailText>;

/** The files that an attempt created but nobody requested. */
export const leftoverPaths = validElements(text(1_000), leftoverPathsMax);

/** The part of an attempt's output text that is copied to its submitter. */
export const tailSchema = z.object({
  stdout: orElse(tailText, null),
  stderr: orElse(tailText, null),
  left: leftoverPaths,
  /** The inputs that the attempt deleted in a folder that was discarded. Releases up to 0.9 do not send them. */
  deleted: z.optional(leftoverPaths),
  /** Whether a full disk has cut off the end of a stream, which `totalBytes` does not count. Absent if that is unknown. */
  isCutOff: ifValid(z.boolean()),
});
export type Tail = z.infer<typeof tailSchema>;

/** Whether a tail has both streams from their first byte. */
export const isWholeOutput = ({ stdout, stderr }: Tail): boolean =>
  [stdout, stderr].every((end) => end !== null && Buffer.byteLength(end.base64, 'base64') >= end.totalBytes);
