/**
 * The node's API as seen by client programs: each procedure takes its input and an optional abort signal.
 * `scripts/build/client-types.ts` expands these types into self-contained declarations, so that using them requires no other
 * library.
 */
import type { ContractProcedure, InferSchemaInput, InferSchemaOutput } from '@orpc/contract';
import type { SkeinContract } from '../../../shared/contract/contract.ts';

export type { Failure, FailureCode } from '../../../shared/domain/failure.ts';
export type { KvChange, KvEntry } from '../../../shared/contract/kv.ts';
export type { Lock } from '../../../shared/contract/locks.ts';
export type { Peer } from '../../../shared/contract/peers.ts';
export type { Service } from '../../../shared/contract/services.ts';
export type { Overview } from '../../../shared/contract/swarm.ts';
export type { Job, JobDetail, Task } from '../../../shared/contract/job-views.ts';
export type { Submission } from '../../../shared/contract/submission.ts';

type Answer<Output> = Output extends AsyncIterator<infer Frame, unknown, void> ? AsyncIterableIterator<Frame> : Output;

/** Options accepted by every call. Aborting `signal` cancels the call or ends the subscription. */
export interface Cancellable {
  readonly signal?: AbortSignal | undefined;
}

type Procedure<Input, Output> = unknown extends Input
  ? (input?: undefined, options?: Cancellable) => Promise<Answer<Output>>
  : (input: Input, options?: Cancellable) => Promise<Answer<Output>>;

export type Contract = {
  readonly [Area in keyof SkeinContract]: {
    readonly [Name in keyof SkeinContract[Area]]: SkeinContract[Area][Name] extends ContractProcedure<
      infer InputSchema,
      infer OutputSchema,
      infer _Errors,
      infer _Meta
    >
      ? Procedure<InferSchemaInput<InputSchema>, InferSchemaOutput<OutputSchema>>
      : never;
  };
};
