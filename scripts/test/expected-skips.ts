/** The tests that CI may skip. For all others, `test-tools.ts` provides what they need. */

/** Each matches `FILE: FULL NAME OF THE TEST`. */
const expectedSkips = [
  // Where Electron is installed, the tests of its download cannot run.
  /\/electron-download\.test\.ts: /,
  // PowerShell is too large to install for each run.
  /\/shell-quoting\.heavy\.test\.ts: a value in a script for PowerShell /,
  // CI runs as root, which can read and write any folder.
  /: settings that programs may read, but that cannot be listed, are not skipped$/,
  /: .*go next to a folder that an earlier job made read-only$/,
  // These depend on the kernel's configuration.
  /\/services\.ci\.test\.ts: reaches a server on ::1/,
  /\/task-network\.ci\.test\.ts: /,
  /\/process-runner\.test\.ts: .*gets a low autogroup priority$/,
];

/** `.ci/run` and `test-full.ts` set `SKEIN_TEST_STRICT`. Without it, any test may be skipped. */
export const maySkip = (test: string): boolean =>
  process.env['SKEIN_TEST_STRICT'] !== '1' || expectedSkips.some((pattern) => pattern.test(test));
