import { expect, it } from 'vitest';
import { contentHash } from '../../../../shared/domain/ids.ts';
import { parseJobSelector } from '../../../../src-main/services/common/name-resolution.ts';
import { LocalReplica, plainJob } from '../fakes.ts';

it('a job and its tasks are selected by number or with “last”', () => {
  const replica = new LocalReplica();
  const read = (selector: string) => parseJobSelector(replica.state(), replica.self, selector);
  expect(() => read('last')).toThrow('There is no job yet.');
  const manifest = contentHash('0'.repeat(64));
  replica.apply({ type: 'job-submitted', submitter: replica.self, spec: plainJob, taskCount: 3, manifest });
  const { job } = read('last');
  expect(read('last.2')).toEqual({ job, index: 2 });
  expect(read(`${job}.2`)).toEqual({ job, index: 2 });
  expect(() => read('last.3')).toThrow('has no task 3');
  expect(() => read('latest')).toThrow('is not a valid job');
});
