import { expect, it } from 'vitest';
import { runTool } from '../../../../src-main/adapters/process/local-tool.ts';

it.skipIf(process.platform === 'win32').each([
  ['echo Invalid data >&2; exit 1', 'precondition-failed'],
  ['echo No space left on device >&2; echo Conversion failed >&2; exit 1', 'disk-full'],
  ['echo Read-only file system >&2; exit 1', 'disk-failed'],
  ['kill -KILL $$', 'internal'],
  ['exit 127', 'internal'],
])('tells a tool’s bad input from an obstacle that may pass: %s', async (script, code) => {
  expect(await runTool(script, { signal: new AbortController().signal })).toMatchObject({ failure: { code } });
});
