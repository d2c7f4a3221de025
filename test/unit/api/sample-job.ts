import type { Job, JobDetail, Task } from '../../../shared/contract/job-views.ts';
import { anna, berta, noon } from './sample-machines.ts';

export const job: Job = {
  id: 81,
  name: 'gzip',
  command: 'gzip -k {file}',
  state: 'running',
  taskCount: 3,
  counts: { waiting: 1, active: 1, succeeded: 1, failed: 0, cancelled: 0 },
  extraAttempts: 0,
  refusedResults: 0,
  submitter: anna,
  submittedAt: noon,
  endedAt: null,
  policy: 'least-loaded',
  lock: null,
  where: [anna, berta],
  reason: '1 task waits for a free slot',
  status: {
    kind: 'running',
    text: '1 task waits for a free slot',
    counts: { running: 1, starting: 0, delivering: 0, suspended: 0, unreachable: 0, waiting: 1 },
    runningOn: [anna.id, berta.id],
    activeOn: [anna.id, berta.id],
  },
  delivery: { delivered: 1, pending: 2, folder: '/tmp/out', error: '', remarks: [] },
};

export const task: Task = {
  job: 81,
  index: 0,
  state: 'running',
  label: 'a.txt',
  reason: 'runs on berta',
  status: { kind: 'running', text: 'runs on berta' },
  attempts: [
    {
      number: 1,
      node: berta,
      token: 55,
      state: 'running',
      assignedAt: noon,
      startedAt: noon + 500,
      endedAt: null,
      outcome: '',
      exitCode: null,
      signal: null,
      reason: 'least loaded',
    },
  ],
};

export const detail: JobDetail = {
  job,
  argv: ['gzip', '-k', '{file}'],
  env: {},
  outputs: ['{name}.gz'],
  retries: 0,
  timeoutMs: null,
  slots: 1,
  manifest: 'c0ffee',
  tasks: [task],
  tasksTotal: 3,
};
