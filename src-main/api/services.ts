import type { ContractProcedure, InferSchemaInput, InferSchemaOutput } from '@orpc/contract';
import type { SkeinContract } from '../../shared/contract/contract.ts';
import type { UploadPart } from '../../shared/contract/uploads.ts';

/** What a service knows about the call it answers. */
export interface Call {
  /**
   * Aborts when the caller is gone or no longer wants the answer. A subscription must end then;
   * a request may give up waiting, though what it proposed may still be chosen.
   */
  readonly signal: AbortSignal;
}

type Answer<Output> = Output extends AsyncIterator<infer Frame, unknown, void> ? AsyncIterable<Frame> : Promise<Output>;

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
 * One method per procedure of the contract, in the same areas (`swarm`, `peers`, `policy`, `tasks`, `locks`)
 * and under the same names:
 *
 * - a request is `(input, call) => Promise<output>`, with the input checked and its defaults filled in;
 * - a subscription is `(input, call) => AsyncIterable<frame>`: it may buffer one frame per reader (the newest),
 *   ends when `call.signal` aborts, and frees what it holds when the reader stops (`finally` of a generator);
 * - a procedure without input is `(call) => …`.
 *
 * Expected failures are thrown as `FailureError` and reach the caller whole. Anything else is a defect: it is
 * logged here and the caller sees `internal`, without details.
 */
export type SkeinServices = ServicesOf<SkeinContract>;

/** A connection to a program that another machine offers. */
export interface ServiceLine {
  /** Where it leads, by the id of the instance. */
  readonly instance: string;
  readonly machine: string;
  readonly speaks: 'http' | 'tcp';
  /** A call that may have begun may be made again elsewhere. */
  readonly isRepeatable: boolean;
  /** Why this one, as in “it was chosen as …”. */
  readonly reason: string;
  /** Opens the connection. Rejects with a FailureError when nothing has been sent. */
  open(): Promise<{
    readonly chunks: AsyncIterable<Uint8Array>;
    write(bytes: Uint8Array): Promise<void>;
    closeWrite(): Promise<void>;
    abort(reason: string): void;
  }>;
  /** No other instance could take the call. */
  readonly isOnlyOne: boolean;
  /** Said once, when the call is over. Null: the program was busy and did not start it. */
  end(succeeded: boolean | null): void;
}

/** Beside the contract: calls of services, which are HTTP from end to end. Answers one after another for the same call. */
export type ServiceCalls = (wanted: {
  readonly name: string;
  readonly on: string | undefined;
  readonly policy: string | undefined;
}) => Iterable<ServiceLine>;

/**
 * Beside the contract, whose messages cost a multiple for each byte: the output that lies ready from `offset` on, as it is.
 * What there is to say of it, `tasks.readLog` says.
 */
export type BulkOutput = (
  place: {
    readonly selector: string;
    readonly attempt?: number | undefined;
    readonly stream: 'stdout' | 'stderr';
    readonly offset: number;
    readonly hold: boolean;
  },
  call: Call,
) => AsyncIterable<Uint8Array>;

/** Beside the contract for the same reason: bytes of a file from a page, which are to be sent. */
export type TakeUpload = (part: UploadPart, bytes: AsyncIterable<Uint8Array>) => Promise<void>;

/** Results of a job, for a browser to save; null for a ticket that is too old, or none. Throws a FailureError. */
export type ResultDownload = (ticket: string) => Promise<{
  readonly name: string;
  /** Null where nobody knows before the end. */
  readonly bytes: number | null;
  readonly type: string;
  readonly chunks: AsyncIterable<Uint8Array>;
} | null>;
