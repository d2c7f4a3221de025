import { expect, it } from 'vitest';
import { storedPlanSchema } from '../../../src-main/formats/job-records.ts';
import { earlierDelivery, upgradeRequest } from '../../../src-main/formats/stored-submission.ts';

const command = { argv: ['make'], cwd: '/work' };

it.each([
  [{}, { onlyNamed: true, sendsSecrets: true }],
  [{ project: true }, { sendsSecrets: false }],
  [{ project: { workdir: '.', isFiltered: true } }, { sendsSecrets: false }],
  [{ project: { workdir: '.' } }, { sendsSecrets: true }],
])('spells out the file rules that release 0.8 had for %j', (stored, expected) => {
  const upgraded = upgradeRequest({ ...command, ...stored });
  expect(upgraded).toMatchObject({ ...expected, apply: false, fixedInputs: true, delivery: earlierDelivery });
  expect('onlyNamed' in upgraded).toBe('onlyNamed' in expected);
});

it('keeps those rules wherever release 0.9 has stored such a submission again', () => {
  const submission = { ...command, unasked: { sendsSecrets: false } };
  const { shape } = storedPlanSchema;
  const read = [
    upgradeRequest({ ...submission, version: 1 }),
    shape.submission.parse(submission),
    shape.workflow.parse({ steps: [{ name: 'a', submission }] })?.steps[0]?.submission,
    shape.batch.parse({ submission, seen: {} })?.submission,
  ];
  for (const each of read) {
    expect(each).toMatchObject({ onlyNamed: true, fixedInputs: true, sendsSecrets: false, delivery: earlierDelivery });
    expect(each).not.toHaveProperty('unasked');
  }
  expect(shape.submission.parse(command)).not.toHaveProperty('fixedInputs');
});
