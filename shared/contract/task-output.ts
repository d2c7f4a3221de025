/** What a task has written to its standard output and error. */
import * as z from 'zod/mini';
import { intInRange } from './submission-fields.ts';

export const logChunkSchema = z.object({
  /** The byte offsets in the stream at which `text` starts and ends. */
  offset: z.number(),
  nextOffset: z.number(),
  /** The current length of the stream. */
  totalBytes: z.number(),
  /** Decoded as UTF-8; invalid bytes are decoded with `codePage` or become U+FFFD. Empty if `base64` was requested. */
  text: z.string(),
  /** The raw bytes, if `encoding` requests them. */
  base64: z.optional(z.string()),
  /** The console code page, such as 850, of a Windows machine that ran the task. */
  codePage: z.optional(z.number()),
  /** The stream has ended. */
  ended: z.boolean(),
  /** Requested bytes before `text` that are not retained. */
  missingBytes: z.number(),
  /** Bytes that the process wrote beyond the retention limit; known once it has exited. */
  droppedBytes: z.number(),
  /** With the end of standard error: what Skein's check of the result has found. It is no part of the output. */
  remarks: z.optional(z.array(z.string())),
  /** `worker`: read from the machine that runs the task, or from what it passed on before leaving. `tail`: read from the submitter's copy of the end. */
  source: z.enum(['worker', 'tail', 'none']),
});
export type LogChunk = z.infer<typeof logChunkSchema>;

/** The read position in both output streams: `next` from the previous response, or zeros to start at the beginning. */
export const outputCursorSchema = z.object({
  stdout: z._default(intInRange({ least: 0, most: Number.MAX_SAFE_INTEGER }), 0),
  stderr: z._default(intInRange({ least: 0, most: Number.MAX_SAFE_INTEGER }), 0),
  /** The position in the file that records how the two streams were interleaved. */
  order: z._default(intInRange({ least: 0, most: Number.MAX_SAFE_INTEGER }), 0),
});

export const outputStreams = ['stdout', 'stderr'] as const;

export const outputSchema = z.object({
  /** In the order in which they were written, if known; otherwise standard output first. */
  parts: z.array(
    z.object({
      stream: z.enum(outputStreams),
      /** Bytes before `text` that are not retained. */
      missingBytes: z.number(),
      text: z.string(),
    }),
  ),
  next: outputCursorSchema,
  /** The current total length of the requested streams. */
  totalBytes: z.number(),
  /** The requested streams have ended. */
  ended: z.boolean(),
  /** As in `readLog`, summed over both streams. */
  droppedBytes: z.number(),
  /** As in `readLog`. */
  remarks: z.optional(z.array(z.string())),
  source: z.enum(['worker', 'tail', 'none']),
});
export type Output = z.infer<typeof outputSchema>;
