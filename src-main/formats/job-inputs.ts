import * as z from 'zod/mini';
import { hashField } from './fields.ts';

/** What the submitter records about a file that it has cut, in order to join the results. */
export const splitFileSchema = z.object({
  /** The tasks of its pieces. */
  first: z.int(),
  count: z.int(),
  source: z.object({
    absolute: z.string(),
    bytes: z.number(),
    modifiedMs: z.number(),
    changedMs: z.optional(z.number()),
  }),
  /** The header that was repeated in every piece of a table. */
  header: z.optional(z.string()),
  /** The number of lines below that header. */
  lines: z.optional(z.int()),
  /** For a video that was cut without its sound: the second at which each piece starts. */
  starts: z.optional(z.array(z.number())),
  /** Whether the first piece has the video's other tracks. Releases before level 35 left them in the source. */
  hasTracksInFirst: z.optional(z.boolean()),
  /** For pieces that overlap: how many frames each shows. */
  frames: z.optional(z.array(z.int())),
  /** The second at which the picture ends. */
  end: z.optional(z.number()),
  /** How many of the file's tasks come before that of its first piece, which has to wait for the sound. */
  firstPieceAt: z.optional(z.int()),
  /** What its program has found out about the other pieces, so that their workers need not. */
  probed: z.optional(z.string()),
  /** Set until the cut has ended. The fields that describe the pieces are missing until then. */
  isBeingCut: z.optional(z.boolean()),
  /** The cut failed after the job had started, so the last task has the whole file. */
  isWhole: z.optional(z.boolean()),
  /** Whether the file is read in place, because space is short. */
  isInPlace: z.optional(z.boolean()),
});
export type SplitFile = z.infer<typeof splitFileSchema>;

const pieceFields = {
  /** An estimate, except for text. */
  bytes: z.int(),
  isStdin: z.optional(z.boolean()),
  /** The hash of the whole file when it was cut. Earlier releases did not record it. */
  fileHash: z.optional(hashField),
};

/** Where a piece is in its file, so that it can be cut when its task needs it. */
const plannedPieceSchema = z.discriminatedUnion('type', [
  z.object({ ...pieceFields, type: z.literal('range'), headerBytes: z.int(), start: z.int(), end: z.int() }),
  z.object({ ...pieceFields, type: z.literal('pages'), first: z.int(), last: z.int() }),
  z.object({
    ...pieceFields,
    type: z.literal('packets'),
    /** The number and the time of the first packet. */
    first: z.int(),
    seconds: z.number(),
    /** Null for the last piece. */
    count: z.nullable(z.int()),
    /** The times of earlier key frames to seek to, nearest first. */
    seeks: z.array(z.number()),
    leavesSound: z.boolean(),
    /** For the piece that gets the other tracks: the second at which its picture starts among them. */
    tracksOffset: z.optional(z.number()),
  }),
  z.object({
    ...pieceFields,
    type: z.literal('clip'),
    /** The times of its first frame and of the first that it hides after its own, if any. */
    seconds: z.number(),
    end: z.nullable(z.number()),
    frames: z.int(),
    /** The frame rate that it must keep. */
    rate: z.optional(z.string()),
    /** For the first piece: its number of packets, and the second at which its picture starts among the other tracks. */
    head: z.optional(z.object({ packets: z.int(), offset: z.number() })),
  }),
]);
export type PlannedPiece = z.infer<typeof plannedPieceSchema>;
export type Clip = PlannedPiece & { readonly type: 'clip' };

/** A user's file that is read some time after it was selected, as it was then. */
export const sourceFileSchema = z.object({
  path: z.string(),
  absolute: z.string(),
  mode: z.int(),
  bytes: z.number(),
  modifiedMs: z.number(),
  changedMs: z.number(),
  /** Tells a deleted file, whose folder is still the same, from one whose disk is gone. */
  folderInode: z.number(),
  /** Folders, by how many levels they are above the file's own. Earlier releases did not record them. */
  above: z.optional(
    z.object({
      /** The innermost folder that contains all the files that were selected together. */
      library: z.int(),
      libraryInode: z.number(),
      /** Identifies it where inode numbers do not last. */
      libraryMark: z.optional(z.string()),
      /** The innermost folder that the user named. */
      named: z.int(),
      mount: z.int(),
    }),
  ),
  piece: z.optional(plannedPieceSchema),
  /** Set if the file has been hashed already. */
  hash: z.optional(hashField),
});
export type SourceFile = z.infer<typeof sourceFileSchema>;

/** The inputs of a job that were not in the store when it was submitted. */
export const jobSourcesSchema = z.object({
  shared: z.array(sourceFileSchema),
  tasks: z.array(z.array(sourceFileSchema)),
  copy: z.enum(['always', 'if-room', 'never']),
  /** Set while they are copied for a client that does not know the job's number yet. */
  isUnannounced: z.optional(z.boolean()),
  /** The tasks get their parts from a cut, which no restart resumes. */
  isCut: z.optional(z.boolean()),
  /** Left by 0.4 or 0.5 if it died before it had confirmed the tasks' pieces. */
  isPredicted: z.optional(z.boolean()),
});
export type JobSources = z.infer<typeof jobSourcesSchema>;
