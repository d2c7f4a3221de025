/** A call that the app made to the Electron stand-in, recorded for tests to inspect. */
export interface Recorded {
  readonly what: string;
  readonly value: unknown;
}
const recordedMax = 10_000;
export const recorded: Recorded[] = [];
export function record(what: string, value: unknown): void {
  if (recorded.length < recordedMax) recorded.push({ what, value });
}
