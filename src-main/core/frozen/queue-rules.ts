import type { SessionLoss } from '../queues/records.ts';
import { levelOf } from './levels.ts';

/** How the end of a session counts for the messages that its consumers held. Skein 0.2 did not tell the causes apart. */
export const sessionLossAt = (level: number, cause: SessionLoss): SessionLoss =>
  level >= levelOf.resilientJobs ? cause : 'failed';
