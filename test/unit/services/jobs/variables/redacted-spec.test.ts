import { expect, it } from 'vitest';
import { noLimits, whyLimited } from '../../../../../shared/domain/accept-limits.ts';
import { nodeId } from '../../../../../shared/domain/ids.ts';
import type { JobSpec } from '../../../../../shared/domain/task.ts';
import { baseLevel, hiddenCommandsLevel } from '../../../../../src-main/core/levels/feature-levels.ts';
import { commandKindOf } from '../../../../../src-main/core/tasks/command-kinds.ts';
import { digestOf } from '../../../../../src-main/core/machine/digest.ts';
import { hidesCommand } from '../../../../../src-main/services/jobs/variables/job-secrets.ts';
import { specForLog } from '../../../../../src-main/services/jobs/variables/job-variables.ts';
import {
  privateFieldsOf,
  redact,
  repeatsCommand,
  withPrivateFields,
} from '../../../../../src-main/services/jobs/variables/redacted-spec.ts';

const spec: JobSpec = specForLog({
  name: 'python3 secret.py',
  argv: ['/usr/bin/python3', 'secret.py', '{file}'],
  env: { SEED: 'secret' },
  outputs: ['secret.out'],
  stdoutTo: 'secret.out',
  setup: 'pip install secret',
  state: 'secret',
  workdir: 'secret',
  restricted: true,
  lock: null,
  retries: 0,
  timeoutMs: null,
  on: null,
  policy: 'fastest',
  slots: 1,
});
const logged: JobSpec = { ...redact(spec, undefined, digestOf), encrypted: { data: '', keys: {} } };

it('the log has only the program, and the private fields restore the rest', () => {
  expect(JSON.stringify(logged)).not.toContain('secret');
  expect(logged.name).toBe('python3');
  const restored = withPrivateFields(logged, privateFieldsOf(spec));
  expect(restored).toEqual({ ...spec, digests: logged.digests });
  expect(commandKindOf(restored)).toEqual(commandKindOf(logged));
});

it('a command line that is passed as one word does not count as the program', () => {
  expect(redact({ ...spec, argv: ['mysql -psecret'] }, undefined, digestOf).argv).toEqual(['mysql', '…']);
});

it('a command is not hidden while a member would run the log’s version, or if the job is public', () => {
  expect(hidesCommand(spec, hiddenCommandsLevel)).toBe(true);
  expect(hidesCommand(spec, baseLevel)).toBe(false);
  expect(hidesCommand({ ...spec, restricted: undefined }, hiddenCommandsLevel)).toBe(false);
});

it('only hidden arguments pass for those of an allowed command', () => {
  const saved = [{ name: 'check', argv: ['/usr/bin/python3', 'check.py'], numbers: [], words: [], input: false }];
  const judge = (encrypted: object | undefined) =>
    whyLimited(
      { ...noLimits, only: ['saved:check'], saved },
      { submitter: nodeId('ada'), spec: { argv: logged.argv, env: {}, encrypted } },
    );
  expect(judge(logged.encrypted)).toBeNull();
  expect(judge(undefined)).not.toBeNull();
});

it.each([
  [['PGPASSWORD=secret', 'psql'], 'PGPASSWORD'],
  [['PGPASSWORD=secret psql'], 'PGPASSWORD'],
  [['/usr/bin/mysql -psecret'], '/usr/bin/mysql'],
])('the first word of %j is logged as %s', (argv, program) => {
  const spec = { name: argv.join(' '), argv, env: {}, outputs: [] } as unknown as Parameters<typeof redact>[0];
  expect(redact(spec, undefined, () => '').argv).toEqual([program, '…']);
});

it('a name that is only the program’s is public', () => {
  expect(repeatsCommand('backup', ['./backup.sh', '--password', 'secret'], [])).toBe(false);
});

it.each([
  ['zip -P "secret" a.zip', true],
  ['sh -c zip -P', true],
  ['a.zip', true],
  ['nightly archive', false],
])('the name %j repeats the command: %s', (name, expected) => {
  expect(repeatsCommand(name, ['sh', '-c', 'zip -P "secret" a.zip *'], ['out/a.zip'])).toBe(expected);
});
