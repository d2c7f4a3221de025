import type { Logger } from '../../ports/logger.ts';

/** The logger for the node's diagnostic output. */
export type NodeLog = Logger;

export const logLevels = ['debug', 'info', 'warn', 'error'] as const;
export type LogLevel = (typeof logLevels)[number];
