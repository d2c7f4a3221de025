/** Lists everything in a home, by whether it belongs to the machine or to its membership of a swarm. */
import type { HomeEntry } from '../store/record.ts';
import { lineLogs, machineRecords, records, swarmRecords } from './records.ts';

export const undeliveredFolder = '.skein-undelivered';

export const machineEntries: readonly HomeEntry[] = [
  ...Object.values(machineRecords),
  lineLogs.ledger,
  lineLogs.projects,
  lineLogs.fileHashes,
  lineLogs.changes,
  { file: '.skein-fences/', about: 'an empty file for each command of `skein lock` that runs, or has lost its lock' },
  {
    file: 'workspaces/',
    about:
      'copies of projects for `skein here` and `--setup`, and environments; in the user’s cache folder if this path has a space',
  },
  { file: 'reserve', about: 'disk space that is set aside, so that the node can go on when the disk is full' },
  { file: 'content/', about: 'the blob store: inputs and results, by hash' },
  { file: 'pasta', about: 'the program for the sandbox’s network, if you have had it downloaded' },
  { file: '.skein-downloads/', about: 'temporary files while packages are solved and downloaded' },
  {
    file: `${undeliveredFolder}/`,
    about:
      'results, output, checkpoints and queue messages that only this machine had when it learned of its removal, for you to pass on and delete',
  },
  { file: 'mail/', about: 'mailbox messages, until they are read, delivered or withdrawn' },
  { file: 'left/', about: 'this machine’s own swarm files of the last three memberships' },
];

export const swarmEntries: readonly HomeEntry[] = [
  ...Object.values(swarmRecords),
  lineLogs.submission,
  lineLogs.manifestParts,
  lineLogs.served,
  lineLogs.unsentReads,
  lineLogs.ownPosts,
  lineLogs.heldDhtRecords,
  { file: 'journal/', about: 'the consensus log, its snapshots and this machine’s votes' },
  { file: 'suspect/', about: 'the last three journals that were quarantined as untrustworthy' },
  { file: 'attempts/', about: 'the working folders and output of tasks that run or ran here' },
  {
    file: 'tails/',
    about: 'output tails, output from machines that have left, and standard input of the jobs submitted here',
  },
  { file: 'shared-books/', about: 'job logs, in one folder for each owner' },
  { file: 'book/', about: 'a job log that the whole swarm shares; no new jobs go there' },
  { file: 'book.damaged/', about: 'that log, if it could not be read' },
  { file: 'pieces/', about: 'temporary files while a file is split or joined' },
  { file: 'sending/', about: 'uploads from the browser; those for jobs stay when the machine leaves' },
];

const topLevelName = ({ file }: Pick<HomeEntry, 'file'>): string => file.replace(/\/.*/, '');

/** The swarm's files and folders that have no job data of other members. Transfers are addressed to this machine. */
const ownNames = [
  records.membership,
  records.node,
  records.dhtRecords,
  records.transfers,
  records.hook,
  records.tail,
  lineLogs.submission,
  lineLogs.ownPosts,
].map(topLevelName);

/** These are deleted when the machine leaves a swarm that has had other members. */
export const entriesOfOthers = swarmEntries.filter((entry) => !ownNames.includes(topLevelName(entry)));

/** The names directly in the home, in order. */
export const topLevelNames = (entries: readonly HomeEntry[]): readonly string[] => [
  ...new Set(entries.map(topLevelName)),
];
