/** What a worker is doing with a task. The log records only four of these steps, and never goes back. */
export const taskActivities = [
  'fetching',
  'installing',
  'queued',
  'awaiting-memory',
  'awaiting-disk',
  'setting-up',
  'starting',
  'running',
  'awaiting-file',
  'awaiting-answer',
  'returning',
  'ended',
] as const;
export type TaskActivity = (typeof taskActivities)[number];

/** Results that are not in their folder yet are either on their way, or kept from it by something. */
export const pendingResults = ['delivering', 'undelivered'] as const;
export type PendingResults = (typeof pendingResults)[number];

/** The indices of the first and the last task. */
export type TaskRange = readonly [number, number];
