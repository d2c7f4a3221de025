import type { SkeinServices } from '../../../src-main/api/service-interfaces.ts';
import { parseJobFile } from '../../../src-main/services/job-files/read-job.ts';
import { rereadTasks } from '../../../src-main/services/job-files/reread-tasks.ts';
import { formatJobFile } from '../../../src-main/services/job-files/write-job.ts';

/** Parses and formats job files with the real code, in a swarm that has no saved jobs. */
export const fakeJobFiles: SkeinServices['jobFiles'] = {
  read: parseJobFile,
  reread: ({ submission }) => rereadTasks(submission),
  write: async ({ submission, later }) => ({ text: formatJobFile(submission, later) }),
  saved: async () => ({ jobs: [] }),
  save: async () => ({}),
  forget: async () => ({}),
};
