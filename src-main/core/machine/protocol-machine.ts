import type { Instant } from './time.ts';

/**
 * A protocol as a pure state machine: it receives the time and an input, and returns the effects to perform. It never
 * waits, reads a clock, uses unseeded randomness or opens a socket.
 */
export interface Machine<Input, Out> {
  step(now: Instant, input: Input): readonly Out[];
}
