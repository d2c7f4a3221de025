import type { CallOutcome } from '../../shared/domain/call-outcome.ts';
import type { ContractProcedure, InferSchemaInput, InferSchemaOutput } from '@orpc/contract';
import type { SkeinContract } from '../../shared/contract/contract.ts';
import type { UploadPart } from '../../shared/contract/uploads.ts';
import type { Text, Unrendered } from '../../shared/language/message.ts';
import type { Fence } from '../../shared/domain/fence.ts';

/** The context of the API call that a service method is handling. */
export interface Call {
  /**
   * Aborts when the caller disconnects or cancels. A subscription must then end. A request may stop waiting, though the
   * command it proposed may still be committed.
   */
  readonly signal: AbortSignal;
  /** Set if the caller is an admin at another machine, not this machine's owner. */
  readonly isRemote?: boolean;
  /** The locks that enclose a write. They were held when the call arrived. */
  readonly fences?: readonly Fence[];
}

type Answer<Output> =
  Output extends AsyncIterator<infer Frame, unknown, void>
    ? AsyncIterable<Unrendered<Frame>>
    : Promise<Unrendered<Output>>;

type ServiceMethod<Input, Output> = unknown extends Input
  ? (call: Call) => Answer<Output>
  : (input: Input, call: Call) => Answer<Output>;

type ServicesOf<Contract> = {
  readonly [Name in keyof Contract]: Contract[Name] extends ContractProcedure<
    infer InputSchema,
    infer OutputSchema,
    infer _Errors,
    infer _Meta
  >
    ? ServiceMethod<InferSchemaOutput<InputSchema>, InferSchemaInput<OutputSchema>>
    : ServicesOf<Contract[Name]>;
};

/**
 * One method per procedure of the contract, in the same areas (`swarm`, `peers`, `policy`, `tasks`, `locks`) and under
 * the same names:
 *
 * - a request is `(input, call) => Promise<output>`, with the input validated and its defaults filled in;
 * - a subscription is `(input, call) => AsyncIterable<frame>`: it may buffer one frame per reader (the newest), ends
 *   when `call.signal` aborts, and releases its resources when the reader stops (`finally` of a generator);
 * - a procedure without input is `(call) => …`.
 *
 * Expected failures are thrown as `FailureError` and reach the caller unchanged. Anything else is a bug: it is logged,
 * and the caller sees `internal` without details.
 */
export type SkeinServices = ServicesOf<SkeinContract>;

/** A service instance selected for a call, with the means to connect to it. */
export interface ServiceEndpoint {
  /** The id of the instance. */
  readonly instance: string;
  readonly machine: string;
  readonly speaks: 'http' | 'tcp';
  /** Calls are idempotent: one that may have started can be retried on another instance. */
  readonly isRepeatable: boolean;
  /** False if the instance is known to be an HTTP server. */
  readonly mayBeCommand: boolean;
  /** Why this instance was selected, to complete “it was chosen as …”. */
  readonly reason: Text;
  /** Opens the connection. Rejects with a FailureError if nothing has been sent. */
  open(): Promise<{
    readonly chunks: AsyncIterable<Uint8Array>;
    write(bytes: Uint8Array): Promise<void>;
    closeWrite(): Promise<void>;
    abort(reason: string): void;
  }>;
  /** Set if no other service instance could take the call. */
  readonly isOnlyOne: boolean;
  /** Call once, when the call has finished. */
  end(outcome: CallOutcome): void;
}

/**
 * Yields the instances to try, in order, for one service call. Outside the contract, because service calls are HTTP end
 * to end.
 */
export type ServiceCalls = (selection: {
  readonly name: string;
  readonly on: string | undefined;
  readonly policy: string | undefined;
}) => Iterable<ServiceEndpoint>;

/**
 * Streams the raw task output that is available from `offset`; use `tasks.readLog` for its metadata. Outside the
 * contract, whose messages cost several times as much per byte.
 */
export type BulkOutput = (
  position: {
    readonly selector: string;
    readonly attempt?: number | undefined;
    readonly stream: 'stdout' | 'stderr';
    readonly offset: number;
    readonly hold: boolean;
  },
  call: Call,
) => AsyncIterable<Uint8Array>;

/** Receives the bytes of a file uploaded from a browser. Outside the contract for the same reason as `BulkOutput`. */
export type UploadHandler = (part: UploadPart, bytes: AsyncIterable<Uint8Array>) => Promise<void>;

/** Opens a job's results for a browser download; null for an expired or unknown ticket. Throws a FailureError. */
export type ResultDownload = (ticket: string) => Promise<{
  readonly name: string;
  /** Null if the size is not known in advance. */
  readonly bytes: number | null;
  readonly type: string;
  readonly chunks: AsyncIterable<Uint8Array>;
} | null>;
