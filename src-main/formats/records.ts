/** Every small file in a home: its format, and what happens if it is damaged. The reference of files is made from this. */
import * as z from 'zod/mini';
import type { FileStamp } from '../../shared/domain/file-stamp.ts';
import { isObject, parseJson } from '../../shared/domain/json.ts';
import type { StagedEntry } from '../../shared/domain/task.ts';
import { bytes, defineRecord, json, type Format, type HomeEntry } from '../store/record.ts';
import {
  count,
  orElse,
  flag,
  validElements,
  addressListsField,
  ifValid,
  timeField,
  nodeIdField,
  linkRatesField,
  KiB,
  MiB,
  byName,
  hashField,
  port,
  version,
} from './fields.ts';
import { clonesField } from './clones.ts';
import { packageLockField } from './environments.ts';
import { hostRecords } from './host-records.ts';
import { jobSourcesSchema } from './job-inputs.ts';
import { storedTransferSchema, storedPlanSchema, hookSchema, hookFailureSchema } from './job-records.ts';
import { keptRecordSchema, type KeptRecord } from './kept-set.ts';
import { owedResultsField } from './owed-results.ts';
import { policySchema, closedPolicy } from './owner-policy.ts';
import { encodeMessage, explained } from './request-type.ts';
import { attemptRemarks, tailSchema, tailMessageBytesMax, leftoverPaths } from './tails.ts';
import { restoreMessages } from './texts.ts';
import { managementChangeSchema } from '../../shared/contract/management.ts';
import { folderAnswersSchema } from '../../shared/contract/questions.ts';
import { lostCopiesSchema, parkedFilesSchema } from './change-log.ts';

const stampsByPath = z.array(z.tuple([z.string(), z.string()]));

/** The format and size limit of a record with messages for users, which are stored as values beside their English text. */
function withMessages<Value extends object>(bytesMax: number, schema: z.ZodMiniType<Value>) {
  const type = explained(bytesMax - '\n'.length, schema);
  const print = (value: Value): string => `${encodeMessage(type, value).toString()}\n`;
  return { format: { ...json(type.schema), print }, bytesMax };
}

/** The state of `Ordinals`. */
const ordinalsRecord = (file: string, about: string) =>
  defineRecord({
    file,
    about,
    format: json(z.object({ reserved: z.number() })),
    bytesMax: KiB,
    ifDamaged: 'ignore',
    isHint: true,
  });

/** These stay when the machine leaves a swarm. */
const copiedMessageSchema = z.object({ machine: z.string(), box: z.string(), at: z.string(), body: z.string() });

export const machineRecords = {
  identity: defineRecord({
    file: 'identity.key',
    about: 'the machine’s private key; whoever has it can act as this machine',
    format: bytes,
    bytesMax: KiB,
    ifDamaged: 'refuse',
  }),
  ...hostRecords,
  copiedMail: defineRecord({
    file: '.skein-copied-mail/*.json',
    about: 'the mail that a cloned machine had when it got a new key, for you to read and delete',
    format: json(z.object({ unread: z.array(copiedMessageSchema), undelivered: z.array(copiedMessageSchema) })),
    bytesMax: 1_024 * MiB,
    ifDamaged: 'ignore',
  }),
  policy: defineRecord({
    file: 'policy.json',
    about: 'the [sharing and resource settings](settings.md#sharing-and-resources)',
    format: json(policySchema),
    bytesMax: 256 * KiB,
    ifDamaged: { use: closedPolicy },
  }),
  sandbox: defineRecord({
    file: 'sandbox.json',
    about: 'the [sandbox settings](settings.md#sandbox)',
    format: json(z.object({ on: z.boolean(), network: flag, sharesNetwork: z.optional(z.boolean()) })),
    bytesMax: KiB,
    ifDamaged: { use: { on: true, network: false } },
  }),
  managementChanges: defineRecord({
    file: 'management.json',
    about: 'the last 1,000 changes that admins made from other machines',
    format: json(validElements(managementChangeSchema)),
    bytesMax: 32 * MiB,
    ifDamaged: 'ignore',
  }),
  chosenName: defineRecord({
    file: '.skein-name.json',
    about: 'the name that you chose for this machine before it was in a swarm',
    // `startedAs` is the name that the node had been started with. Starting it with another one replaces the choice.
    format: json(z.object({ name: z.string(), startedAs: z.optional(z.string()) })),
    bytesMax: KiB,
    ifDamaged: 'ignore',
  }),
  departure: defineRecord({
    file: '.skein-departure.json',
    about: 'present while the other members’ data is being deleted, so that this goes on after a restart',
    format: json(z.object({ at: count })),
    bytesMax: KiB,
    ifDamaged: 'ignore',
    // A full disk must not prevent the deletion.
    isHint: true,
  }),
  jobOrder: ordinalsRecord('.skein-job-order.json', 'a counter that orders your jobs, even if the clock is set back'),
  changeOrder: ordinalsRecord(
    '.skein-change-order.json',
    'a counter that orders the changes to your folders, for undo',
  ),
  lostCopies: defineRecord({
    file: '.skein-lost-copies.json',
    about: 'the jobs whose copies for undo were deleted early, and why',
    format: json(lostCopiesSchema),
    bytesMax: MiB,
    ifDamaged: 'ignore',
    isHint: true,
  }),
  savedJobs: defineRecord({
    file: '.skein-saved-jobs.json',
    about: 'the jobs saved from here that have secrets, which other members do not get',
    format: json(validElements(z.object({ name: z.string(), text: z.string(), shared: z.string() }))),
    bytesMax: 64 * MiB,
    ifDamaged: 'ignore',
  }),
  answers: defineRecord({
    file: '.skein-answers.json',
    about: 'your answers about which files travel from each folder',
    format: json(validElements(folderAnswersSchema)),
    bytesMax: 64 * MiB,
    ifDamaged: 'ignore',
  }),
  loadHistory: defineRecord({
    file: 'load.json',
    about: 'this machine’s load history',
    format: json(
      z.object({
        version,
        minutes: z.array(z.readonly(z.tuple([count, z.readonly(z.tuple([z.number(), count, count, count]))]))),
      }),
    ),
    bytesMax: 256 * KiB,
    ifDamaged: 'ignore',
    isHint: true,
  }),
  recentFolders: defineRecord({
    file: 'recent-folders.json',
    about: 'the folders from which jobs were recently submitted',
    format: json(validElements(z.string())),
    bytesMax: 64 * KiB,
    ifDamaged: 'ignore',
    isHint: true,
  }),
  programs: defineRecord({
    file: '.skein-programs.json',
    about: 'the versions and features of installed programs, each with the path, size and times of its executable',
    format: json(byName(z.object({ stamp: z.string(), answers: byName(z.string()) }))),
    bytesMax: 4 * MiB,
    ifDamaged: 'ignore',
    isHint: true,
  }),
  packageLocks: defineRecord({
    file: 'package-locks.json',
    about: 'the pinned versions of the packages that jobs have asked for',
    format: json(validElements(packageLockField)),
    bytesMax: 64 * MiB,
    ifDamaged: 'ignore',
    isHint: true,
  }),
  packageBlobs: defineRecord({
    file: 'package-blobs.json',
    about: 'which blobs are packages, by their SHA-256',
    format: json(byName(hashField)),
    bytesMax: 16 * MiB,
    ifDamaged: 'ignore',
    isHint: true,
  }),
  plans: defineRecord({
    file: 'plans/*.json',
    about: 'a schedule, a watched folder, or the steps of a workflow',
    ...withMessages(
      256 * MiB,
      z.union([z.object({ plans: z.array(orElse(storedPlanSchema, null)) }), storedPlanSchema]),
    ),
    ifDamaged: 'ignore',
  }),
  lastPlan: defineRecord({
    file: 'plans/last-number',
    about: 'the number of the newest plan, so that none is used twice',
    format: json(count),
    bytesMax: 64,
    ifDamaged: 'ignore',
  }),
  workspace: defineRecord({
    file: 'workspaces/*/record.json',
    about: 'whose project it is, and the state of its set-up; a copy without this record is deleted',
    format: json(
      z.object({
        /** The name of the project's folder. */
        name: z.string(),
        submitter: z.string(),
        usedAt: z.number(),
        /** Identifies the last set-up that succeeded. */
        setupKey: z.optional(z.string()),
        /** Present until a set-up has succeeded or has been undone. */
        setupStartedAt: z.optional(z.number()),
        /** The serial of the last drop that it has carried out. */
        followedUpTo: z.optional(z.number()),
        /** The topmost paths that set-ups have made. */
        installed: z.array(z.string()),
        /** The folders in them that hold packages, such as `.venv`. */
        packageFolders: z.optional(z.array(z.string())),
        /** Present for an environment: its packages as they were requested, and the variables that they set. */
        packages: z.optional(z.array(z.string())),
        activation: z.optional(z.object({ variables: byName(z.string()), installedAt: z.number() })),
      }),
    ),
    bytesMax: 64 * MiB,
    ifDamaged: 'ignore',
  }),
  environmentSnapshot: defineRecord({
    file: 'workspaces/*/stamps.json',
    about:
      'how the files of an environment looked after the installation and the set-up; without it, both are repeated',
    format: json(z.object({ installed: stampsByPath, setUp: z.optional(stampsByPath) })),
    bytesMax: 256 * MiB,
    ifDamaged: 'ignore',
  }),
  parkedFiles: defineRecord({
    file: '.skein-undo/*.parked',
    about: 'files of yours that have a temporary name while they swap names, so that they are put back after a crash',
    format: json(parkedFilesSchema),
    bytesMax: 256 * MiB,
    ifDamaged: 'refuse',
  }),
  workspaceIndex: defineRecord({
    file: 'workspaces/*/index.json',
    about: 'what each file was made from, and how it looked afterwards',
    format: json(z.array(z.object({ entry: z.custom<StagedEntry>(isObject), stamp: z.custom<FileStamp>(isObject) }))),
    bytesMax: 256 * MiB,
    ifDamaged: 'ignore',
  }),
};

/** Skein 0.3 left out the fields that `implied` derives from a record's name. Its records of messages were empty. */
const keptSet = (file: string, about: string, implied: (key: string) => object) => {
  const { format, bytesMax } = withMessages(64 * KiB, keptRecordSchema);
  const parse: Format<KeptRecord>['parse'] = (content, key) =>
    keptRecordSchema.safeParse(restoreMessages({ ...implied(key), ...(parseJson(content.toString()) as object) })).data;
  return defineRecord({ file, about, format: { ...format, parse }, bytesMax, ifDamaged: 'ignore' });
};

/** These move to `left/` when the machine leaves its swarm. The membership comes first; see `archiveMembership`. */
export const swarmRecords = {
  membership: defineRecord({
    file: 'swarm.json',
    about: 'the swarm’s signed membership records',
    format: bytes,
    bytesMax: 4 * MiB,
    ifDamaged: 'refuse',
  }),
  node: defineRecord({
    file: 'node.json',
    about: 'the ID of this copy of the state, and its boot counter',
    format: json(z.object({ incarnation: z.string(), boot: z.int(), journal: orElse(z.string(), null) })),
    bytesMax: 4 * KiB,
    ifDamaged: 'refuse',
  }),
  addresses: defineRecord({
    file: 'addresses.json',
    about: 'the addresses of other members, and the previous member port',
    format: json(
      z.object({
        version: orElse(version, 1),
        listenPort: orElse(port, null),
        peers: addressListsField,
        pinned: addressListsField,
      }),
    ),
    bytesMax: 2 * MiB,
    ifDamaged: 'ignore',
    isHint: true,
  }),
  clones: defineRecord({
    file: '.skein-clones.json',
    about: 'the known copies of other members, and when this machine was told to keep its key',
    format: json(
      z.object({ keptAt: z.nullable(z.number()), proofs: validElements(z.tuple([nodeIdField, clonesField])) }),
    ),
    bytesMax: 4 * MiB,
    ifDamaged: 'ignore',
  }),
  recoveryOrders: defineRecord({
    file: 'recovery.json',
    about: 'pending orders of `skein recover`; without it, their delays start again',
    format: json(
      z.object({
        version,
        countedTo: ifValid(timeField),
        admins: orElse(z.array(nodeIdField), null),
        orders: validElements(z.object({ record: z.unknown(), knownMs: z.number() })),
      }),
    ),
    bytesMax: 256 * KiB,
    ifDamaged: 'ignore',
    isHint: true,
  }),
  uptime: defineRecord({
    file: 'evidence.json',
    about: 'the observed uptime of other machines, used to choose the coordinator',
    format: json(
      z.object({
        version,
        hour: count,
        passed: z.number(),
        met: z.readonly(z.array(z.object({ node: nodeIdField, hours: z.number(), last: count }))),
      }),
    ),
    bytesMax: 256 * KiB,
    ifDamaged: 'ignore',
    isHint: true,
  }),
  lastContact: defineRecord({
    file: '.skein-contact.json',
    about: 'when this machine last heard from a coordinator, which gives the age of its data',
    format: json(z.object({ at: timeField })),
    bytesMax: KiB,
    ifDamaged: 'ignore',
    isHint: true,
  }),
  linkRates: defineRecord({
    file: 'links.json',
    about: 'the measured rates of this machine’s links',
    format: json(linkRatesField),
    bytesMax: 64 * KiB,
    ifDamaged: 'ignore',
    isHint: true,
  }),
  undelivered: defineRecord({
    file: 'undelivered.json',
    about: 'the results that other members have not received in their folders',
    format: json(validElements(z.tuple([nodeIdField, owedResultsField]))),
    bytesMax: 4 * MiB,
    ifDamaged: 'ignore',
    isHint: true,
  }),
  dhtRecords: defineRecord({
    file: 'table.json',
    about: 'this machine’s records in the hash table',
    // A null value is a removal.
    format: json(byName(orElse(z.object({ value: z.nullable(z.string()), at: timeField }), null))),
    bytesMax: 4 * MiB,
    ifDamaged: 'ignore',
  }),
  transfers: defineRecord({
    file: 'sending/parcels.json',
    about: 'incoming and outgoing transfers of `skein send`',
    ...withMessages(
      256 * MiB,
      z.object({
        next: orElse(z.number(), 1),
        always: validElements(nodeIdField),
        departures: ifValid(byName(count)),
        parcels: validElements(storedTransferSchema),
      }),
    ),
    ifDamaged: 'ignore',
  }),
  hook: defineRecord({
    file: 'hooks/*',
    about: 'a pending `--on-end` command or webhook, or why it failed',
    ...withMessages(MiB, z.union([hookSchema, hookFailureSchema])),
    ifDamaged: 'ignore',
  }),
  submissionRequest: defineRecord({
    file: 'submissions/*.asked',
    about: 'a job as it was requested, for `skein again`',
    format: json(z.record(z.string(), z.unknown())),
    bytesMax: 256 * MiB,
    ifDamaged: 'ignore',
  }),
  jobSources: defineRecord({
    file: 'submissions/*.sources',
    about: 'where the inputs are that have not been copied',
    format: json(jobSourcesSchema),
    bytesMax: 256 * MiB,
    ifDamaged: 'ignore',
  }),
  sharedTails: defineRecord({
    file: 'tails/*/from-*.json',
    about: 'the ends of the output of 128 tasks',
    format: json(z.record(z.string(), orElse(tailSchema, null))),
    bytesMax: tailMessageBytesMax,
    ifDamaged: 'ignore',
  }),
  tail: defineRecord({
    file: 'tails/*/*.json',
    about: 'the end of one attempt’s output, if it is long',
    format: json(tailSchema),
    bytesMax: tailMessageBytesMax,
    ifDamaged: 'ignore',
  }),
  droppedOutput: defineRecord({
    file: 'attempts/*/dropped.json',
    about: 'how much of an attempt’s output was dropped',
    format: json(z.object({ stdout: orElse(count, 0), stderr: orElse(count, 0) })),
    bytesMax: KiB,
    ifDamaged: 'ignore',
    isHint: true,
  }),
  deletedOutput: defineRecord({
    file: 'attempts/*.deleted.json',
    about: 'how much output of 1,024 tasks was deleted to make room',
    format: json(z.record(z.string(), z.tuple([count, count]))),
    bytesMax: 4_096 * KiB,
    ifDamaged: 'ignore',
  }),
  attemptRemarks: defineRecord({
    file: 'attempts/*/stderr-remarks.json',
    about: 'what the check of an attempt’s result has found',
    format: json(attemptRemarks),
    bytesMax: 256 * KiB,
    ifDamaged: 'ignore',
    isHint: true,
  }),
  leftoverFiles: defineRecord({
    file: 'attempts/*/left.json',
    about: 'files that an attempt created but nobody requested',
    format: json(leftoverPaths),
    bytesMax: 256 * KiB,
    ifDamaged: 'ignore',
    isHint: true,
  }),
  deletedInputs: defineRecord({
    file: 'attempts/*/deleted-inputs.json',
    about: 'inputs that an attempt deleted, in a job that returns no files',
    format: json(leftoverPaths),
    bytesMax: 256 * KiB,
    ifDamaged: 'ignore',
    isHint: true,
  }),
  keptResults: keptSet('kept-results/*', 'results retained for a submitter that is offline', () => ({
    kind: 'results',
  })),
  heldFiles: keptSet('held/*', 'a checkpoint or intermediate results held for a task', () => ({})),
  deferredCancellation: defineRecord({
    file: '.skein-cancel/*',
    about: 'jobs to cancel, because their commands were interrupted while the node did not answer',
    format: bytes,
    bytesMax: KiB,
    ifDamaged: 'ignore',
    isHint: true,
  }),
  messageCopy: keptSet('copies/*', 'the body retained for a queue message', (key) => {
    const [hash, ticket] = key.split('.');
    return { kind: 'message', hash, ticket, bytes: 0 };
  }),
};

export const records = { ...machineRecords, ...swarmRecords };

/** Records that grow by lines; see `LineLog`. */
export const lineLogs = {
  submission: { file: 'submissions/*', about: 'where a job’s results go, and which have arrived' },
  manifestParts: { file: 'submissions/*.parts', about: 'the signed parts of a manifest' },
  served: { file: 'submissions/*.served', about: 'which files a job’s tasks have fetched, listed and missed' },
  unsentReads: { file: '.skein-reads', about: 'which files tasks here have used, until their submitter is back' },
  ledger: {
    file: '.skein-ledger/*',
    about: 'which tasks have succeeded and which files are their results, for `--new-only`',
  },
  changes: {
    file: '.skein-undo/*',
    about: 'what each job changed in your folders, and copies of the files that it replaced or removed, for seven days',
  },
  projects: {
    file: '.skein-followed/*',
    about: 'for each project, the folders that jobs have created in it, and when `--fresh` was last used',
  },
  fileHashes: { file: '.skein-hashes', about: 'the blobs of the inputs that were last read, by their sizes and times' },
  ownPosts: { file: '.skein-posts', about: 'the recent posts that this machine has published on topics' },
  heldDhtRecords: {
    file: '.skein-table',
    about: 'the records and removals that this machine holds for the hash table',
  },
} satisfies Record<string, HomeEntry>;

/** A line of `heldDhtRecords`: when the owner last published the record, and the record as it was signed. */
export const heldDhtRecordLine = z.tuple([timeField, z.string()], z.unknown());
