import type { ProcessRunner } from '../../ports/process-runner.ts';
import type { LoadHistory } from './load-history.ts';

/** Wraps a runner to record each process that it starts in the load history. */
export const withLoadRecording = (runner: ProcessRunner, history: Pick<LoadHistory, 'taskStarted'>): ProcessRunner => ({
  start: async (request) => {
    const started = await runner.start(request);
    if (started.ok) void started.value.exit.then(history.taskStarted());
    return started;
  },
  acknowledgeOutput: (path, offset) => runner.acknowledgeOutput(path, offset),
  stop: () => runner.stop(),
});
