import type { CliContext } from './cli-context.ts';

/** Wraps a command handler as a commander action. The handler takes flags, then arguments, and returns an exit code. */
export type ActionFactory = <Flags extends object, Arguments extends readonly unknown[]>(
  command: (context: CliContext, flags: Flags, ...args: Arguments) => Promise<number>,
) => (...args: unknown[]) => Promise<void>;
