import { afterEach, expect, it } from 'vitest';
import { cliHarness, type CliHarness } from '../cli-harness.ts';

let cli: CliHarness;
afterEach(() => cli.stop());

it('skein doctor lists passed checks and fixes for failed ones, and reports problems in its exit code', async () => {
  cli = await cliHarness({});
  const { code, out } = await cli.skein(['doctor']);
  expect([code, out]).toEqual([
    1,
    '✓ This machine is connected to a network: eth0 10.0.0.2.\n✗ ben cannot open a connection.\n  Open TCP port 4001.\n',
  ]);
  const json = await cli.skein(['doctor', '--json']);
  expect(JSON.parse(json.out)).toMatchObject({
    v: 1,
    kind: 'Diagnosis',
    findings: [{ state: 'good' }, { about: 'reach' }],
  });
});
