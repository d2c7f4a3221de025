/**
 * Releases up to 0.9 stored flags in a submission record, in place of its delivery policy. This is the only place that knows them. A
 * record that replaces a lost one has neither, and so gets the policy that changes the least.
 */
import * as z from 'zod/mini';
import type { DeliveryOptions } from '../../shared/contract/submission.ts';
import type { JobSpec } from '../../shared/domain/task.ts';
import { deliveryPolicyOf, type DeliveryPolicy } from './delivery-policy.ts';
import { ifValid } from './fields.ts';
import { earlierDelivery } from './stored-submission.ts';

const optionalFlag = ifValid(z.boolean());

export const earlierFlagsSchema = z.object({
  apply: optionalFlag,
  overwrite: optionalFlag,
  /** Absent up to 0.8. */
  isStrict: optionalFlag,
  isOnTerminal: optionalFlag,
  isSharded: optionalFlag,
  /** Not set for a list of tasks in a project. */
  isProject: optionalFlag,
  heldInputs: optionalFlag,
  /** Whether earlier results were too large to be sent with the project. */
  resultsStayed: optionalFlag,
});

interface EarlierRecord extends Readonly<z.infer<typeof earlierFlagsSchema>> {
  readonly sentFrom?: { readonly folder: string } | undefined;
  readonly splits?: readonly unknown[] | undefined;
  readonly isSingle?: boolean | undefined;
  readonly resultsTo?: string | undefined;
}

interface EarlierJob {
  readonly record: EarlierRecord;
  readonly spec: JobSpec;
  readonly taskCount: number;
}

const exceptionsOf = ({ isStrict, resultsStayed = false }: EarlierRecord): DeliveryOptions =>
  isStrict === true ? {} : { ...earlierDelivery, replacesEarlierResults: resultsStayed };

/** `folder` is the real path of the results folder. */
export function earlierPolicyOf(job: EarlierJob, folder: string): DeliveryPolicy {
  const { record, taskCount } = job;
  return deliveryPolicyOf(job, {
    apply: record.apply === true,
    overwrite: record.overwrite === true,
    isApartFromInputs: record.splits !== undefined || record.sentFrom?.folder !== folder,
    mergesSameEdits: record.isSharded === true,
    holdsInputs: record.heldInputs === true,
    placesFailedResults: record.isProject === true,
    keepsOriginals: false,
    isOnTerminal: record.isOnTerminal === true,
    isList: taskCount > 1 || record.isSingle === false,
    hasResultQueue: record.resultsTo !== undefined,
    exceptions: exceptionsOf(record),
  });
}

/** Unlike the whole policy of an earlier record, this is known without the disk. `record` is null if it is lost. */
export const defersLargeResults = (
  record: (EarlierRecord & { readonly policy?: DeliveryPolicy | undefined }) | null,
): boolean => (record?.policy ?? exceptionsOf(record ?? {})).defersLargeResults === true;
