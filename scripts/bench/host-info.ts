import { availableParallelism, cpus, totalmem } from 'node:os';

/** Describes the computer on which a measurement was made. */
export const hostInfo = () => ({
  cores: availableParallelism(),
  cpu: cpus()[0]?.model ?? 'unknown',
  memoryBytes: totalmem(),
  node: process.version,
});
