/**
 * Messages between nodes and log entries, in the protobuf wire format. Each table, here and in `command-codecs.ts`,
 * defines a layout: field numbers, types and bounds; `describeAsProto(nodeMessage)` prints it as a .proto file. Field
 * numbers are never reused.
 *
 * Transient messages accept unknown fields from newer versions. Anything that is voted on, counted as a vote, learned
 * or requested does not, because a node that skipped a field would behave differently. The checks at the end make the
 * compiler reject a table that differs from the core's types.
 */
import { failureCodes } from '../../shared/domain/failure.ts';
import { english, type Text } from '../../shared/language/message.ts';
import { levelMax } from '../core/levels/feature-levels.ts';
import {
  entriesPerMessageMax,
  membersMax,
  outstandingRequestsMax,
  snapshotChunkCharsMax,
  votesAheadMax,
} from '../core/machine/limits.ts';
import type { NodeMessage } from '../core/node/messages.ts';
import { bool, hex, text, uint53, stringEnum, type Codec, type Infer, type SameType } from './codec.ts';
import { loggedRequest, request } from './command-codecs.ts';
import {
  list,
  message,
  nullable,
  extensibleMessage,
  optional,
  cachedList,
  required,
  union,
} from './composite-codecs.ts';
import { name, node, reason, slot } from './common-fields.ts';
import { losslessText } from './lossless-text.ts';

const messageCharsMax = 2_000;
/** A configuration has 1, 3 or 5 voters; the headroom keeps a later increase decodable. */
const votersMax = 16;
/** The maximum number of forced new quorums in a swarm's lifetime. */
const cutsMax = 1_000;
/** The longest pause between heartbeats; users would notice a coordinator that is silent for longer. */
const pauseMsMax = 60_000;
const snapshotCharsMax = 1_024 * 1_024 * 1_024;

const inEnglish = (codec: Codec<string>): Codec<Text> => ({
  ...codec,
  write: (writer, value) => codec.write(writer, english(value)),
});

const failure = message('Failure', {
  code: required(1, stringEnum(...failureCodes)),
  message: required(2, inEnglish(text(messageCharsMax))),
  hint: optional(3, inEnglish(text(messageCharsMax))),
});

export const ballot = message('Ballot', {
  epoch: required(1, uint53()),
  config: required(2, uint53()),
  round: required(3, uint53()),
  rank: required(4, uint53()),
  voter: required(5, node),
});

const voter = message('Voter', {
  node: required(1, node),
  incarnation: required(2, name),
  rank: required(3, uint53()),
});

export const voterConfig = message('VoterConfig', {
  epoch: required(1, uint53()),
  id: required(2, uint53()),
  firstSlot: required(3, slot),
  voters: list(4, voter, votersMax),
  cuts: list(5, message('EpochCut', { epoch: required(1, uint53()), lastSlot: required(2, slot) }), cutsMax),
});

const digest = hex(16);

export const logChain = message('LogChain', {
  version: required(1, uint53()),
  origin: required(2, slot),
  link: required(3, digest),
});

const checkpoint = message('Checkpoint', {
  epoch: required(1, uint53()),
  slot: required(2, slot),
  chain: required(3, logChain),
  state: required(4, digest),
});

export const entry = union('Entry', 'type', {
  payload: [1, message('Payload', { payload: required(1, loggedRequest) })],
  'no-op': [2, message('NoOp', {})],
  open: [3, message('Open', { ballot: required(1, ballot) })],
  'stop-sign': [4, message('StopSign', { voters: list(1, voter, votersMax) })],
});

const vote = message('Vote', { slot: required(1, slot), ballot: required(2, ballot), entry: required(3, entry) });
const attempt = { attempt: required(1, uint53()) };

export const nodeMessage = union('NodeMessage', 'type', {
  'pre-vote': [1, extensibleMessage('PreVote', attempt)],
  'pre-vote-answer': [2, extensibleMessage('PreVoteAnswer', { ...attempt, coordinatorAlive: required(2, bool) })],
  election: [3, extensibleMessage('Election', attempt)],
  answer: [
    4,
    extensibleMessage('Answer', {
      ...attempt,
      verdict: required(2, stringEnum('fit', 'not-fit', 'coordinator-alive')),
    }),
  ],
  prepare: [
    10,
    message('Prepare', { ballot: required(1, ballot), fromSlot: required(2, slot), leave: nullable(4, ballot) }),
  ],
  promise: [
    11,
    message('Promise', {
      ballot: required(1, ballot),
      committed: required(2, slot),
      votes: list(3, vote, votesAheadMax),
    }),
  ],
  refuse: [
    12,
    extensibleMessage('Refuse', {
      ballot: required(1, ballot),
      reason: required(2, stringEnum('lower-ballot', 'coordinator-alive', 'behind', 'stopped', 'not-a-voter')),
      promised: nullable(3, ballot),
      committed: required(4, slot),
    }),
  ],
  accept: [
    13,
    message('Accept', {
      ballot: required(1, ballot),
      firstSlot: required(2, slot),
      entries: cachedList(3, entry, entriesPerMessageMax),
      committed: required(4, slot),
    }),
  ],
  accepted: [
    14,
    message('Accepted', { ballot: required(1, ballot), firstSlot: required(2, slot), lastSlot: required(3, slot) }),
  ],
  heartbeat: [
    15,
    extensibleMessage('Heartbeat', {
      ballot: required(1, ballot),
      committed: required(2, slot),
      beat: required(3, uint53()),
      level: required(4, uint53(levelMax)),
      pauseMs: optional(5, uint53(pauseMsMax)),
    }),
  ],
  'heartbeat-ack': [
    16,
    extensibleMessage('HeartbeatAck', {
      ballot: required(1, ballot),
      beat: required(2, uint53()),
      committed: required(3, slot),
      incarnation: required(4, name),
      seated: required(5, bool),
    }),
  ],
  'learn-request': [17, extensibleMessage('LearnRequest', { fromSlot: required(1, slot) })],
  'learn-reply': [
    18,
    message('LearnReply', {
      firstSlot: required(1, slot),
      entries: cachedList(2, entry, entriesPerMessageMax),
      committed: required(3, slot),
    }),
  ],
  'snapshot-part': [
    19,
    message('SnapshotPart', {
      slot: required(1, slot),
      config: required(2, voterConfig),
      offsetChars: required(3, uint53(snapshotCharsMax)),
      totalChars: required(4, uint53(snapshotCharsMax)),
      text: required(5, losslessText(snapshotChunkCharsMax)),
      chain: nullable(6, logChain),
    }),
  ],
  'snapshot-request': [
    20,
    extensibleMessage('SnapshotRequest', {
      slot: required(1, slot),
      offsetChars: required(2, uint53(snapshotCharsMax)),
    }),
  ],
  'epoch-promise': [
    22,
    message('EpochPromise', {
      epoch: required(1, uint53()),
      committed: required(2, slot),
      votes: list(3, vote, votesAheadMax),
    }),
  ],
  departing: [
    21,
    extensibleMessage('Departing', { departure: nullable(1, stringEnum('leave', 'shutdown', 'suspend')) }),
  ],
  'seat-kept': [23, extensibleMessage('SeatKept', {})],
  removing: [24, extensibleMessage('Removing', { node: required(1, node) })],
  propose: [30, message('Propose', { requests: list(1, request, outstandingRequestsMax) })],
  'propose-refused': [
    31,
    extensibleMessage('ProposeRefused', {
      sequences: list(1, uint53(), outstandingRequestsMax),
      failure: required(2, failure),
      coordinator: nullable(3, node),
    }),
  ],
  'read-index': [40, extensibleMessage('ReadIndex', attempt)],
  'read-index-answer': [41, message('ReadIndexAnswer', { ...attempt, slot: nullable(2, slot) })],
  checkpoint: [50, extensibleMessage('CheckpointReport', { checkpoint: required(1, checkpoint) })],
  divergence: [
    51,
    extensibleMessage('Divergence', { checkpoint: required(1, checkpoint), settled: required(2, bool) }),
  ],
  'take-over': [42, message('TakeOver', { ballot: required(1, ballot), reason: required(2, inEnglish(reason)) })],
  'leases-extended': [
    43,
    message('LeasesExtended', {
      epoch: required(1, uint53()),
      slot: required(2, slot),
      renewals: list(3, uint53(), membersMax),
    }),
  ],
  // Reserved: 60 to 62.
});

true satisfies SameType<Infer<typeof nodeMessage>, NodeMessage>;
