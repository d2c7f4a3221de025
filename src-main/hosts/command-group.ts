import { createHash } from 'node:crypto';

/** The service group of the instances that run this command. It is hashed, because every member can read it. */
export const commandGroup = (argv: readonly string[]): string =>
  `command:${createHash('sha256').update(JSON.stringify(argv)).digest('hex').slice(0, 32)}`;
