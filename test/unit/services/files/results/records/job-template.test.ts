import { expect, it } from 'vitest';
import type { CheckedSubmission, JobTemplate } from '../../../../../../shared/contract/submission.ts';
import type { JobManifest } from '../../../../../../shared/domain/task.ts';
import {
  receivedTemplate,
  templateOf,
} from '../../../../../../src-main/services/files/results/records/job-template.ts';
import { plainJob } from '../../../fakes.ts';

it.each(['/data/a', '~/a', '..', '../a', 'a/../../b', 'C:\\a', '-i /data/a'])(
  'drops the received recipe value %s',
  (path) => {
    const values = { width: 'iw/2', pages: '1..3', caption: 'and so on ...' };
    const template = { argv: ['x'], inputs: [], recipe: { name: 'r', title: 'R', values: { ...values, path } } };
    expect(receivedTemplate(template as unknown as JobTemplate).recipe?.values).toEqual(values);
  },
);

it('takes only plain names as the inputs of a received job', () => {
  const template = { argv: ['x'], inputs: ['data', '..', '/data', 'a\\b'] };
  expect(receivedTemplate(template as JobTemplate).inputs).toEqual(['data']);
});

it('tells other members only the recipe values, rows and folders that they can see anyway', () => {
  const asked = {
    argv: ['scale', '640'],
    with: ['/home/ada/environment.yml'],
    each: { type: 'rows', text: 'name,salary\nada,1\n' },
    recipe: { name: 'r', title: 'R', values: { width: '640', token: 'for the hook' } },
  } as unknown as CheckedSubmission;
  const shared = [{ path: 'photos/a.jpg' }, { path: 'photos/b.jpg' }];
  const manifest = { shared, items: [] } as unknown as JobManifest;
  const template = templateOf(asked, { ...plainJob, argv: ['scale', '640'] }, manifest);
  expect(template).toMatchObject({ with: ['environment.yml'], each: { text: '\n' }, inputs: ['photos'] });
  expect(template.recipe?.values).toEqual({ width: '640' });
});
