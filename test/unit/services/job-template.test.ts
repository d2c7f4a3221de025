import { expect, it } from 'vitest';
import type { JobTemplate } from '../../../shared/contract/submission.ts';
import { receivedTemplate } from '../../../src-main/services/files/results/job-template.ts';

it.each(['/data/a', '~/a', '..', '../a', 'a/../../b', 'C:\\a', '-i /data/a'])(
  'drops the received recipe value %s',
  (path) => {
    const values = { width: 'iw/2', pages: '1..3', caption: 'and so on ...' };
    const template = { argv: ['x'], inputs: [], recipe: { name: 'r', title: 'R', values: { ...values, path } } };
    expect(receivedTemplate(template as unknown as JobTemplate).recipe?.values).toEqual(values);
  },
);
