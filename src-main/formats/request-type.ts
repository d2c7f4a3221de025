import * as z from 'zod/mini';
import type { BackoffRange } from '../../shared/domain/backoff.ts';
import { makeFailure, type Failure } from '../../shared/domain/failure.ts';
import { parseJson } from '../../shared/domain/json.ts';
import type { Role } from '../../shared/domain/member.ts';
import type { Text } from '../../shared/language/message.ts';
import { msg } from '../../shared/language/msg.ts';
import { checkPermission, type CommandPermission } from '../core/state-machine/permissions.ts';
import { restoreMessages, withForms } from './texts.ts';

/** A JSON document that another machine sends. That machine is not trusted, so every length has a limit. */
export interface MessageType<Value> {
  readonly schema: z.ZodMiniType<Value>;
  readonly bytesMax: number;
  /** The inverse of the schema, if that converts what it reads. */
  encode?(value: Value): unknown;
}

export const message = <Value>(
  bytesMax: number,
  schema: z.ZodMiniType<Value>,
  encode?: (value: NoInfer<Value>) => unknown,
): MessageType<Value> => ({
  schema,
  bytesMax,
  ...(encode && { encode }),
});

/** A document with messages for users, such as a failure. Their forms go with it, if the size limit leaves room. */
export const explained = <Value extends object | null>(
  bytesMax: number,
  schema: z.ZodMiniType<Value>,
  encode = (value: NoInfer<Value>): object | null => value,
): MessageType<Value> =>
  message(bytesMax, z.pipe(z.transform(restoreMessages), schema), (value) => {
    const plain = encode(value);
    const described = plain && withForms(plain);
    return described === plain || Buffer.byteLength(JSON.stringify(described)) <= bytesMax ? described : plain;
  });

export const encodeMessage = <Value>(type: MessageType<Value>, value: Value): Buffer =>
  Buffer.from(JSON.stringify(type.encode === undefined ? value : type.encode(value)));

/** Returns undefined if the message is too long or invalid. */
export const decodeMessage = <Value>({ schema, bytesMax }: MessageType<Value>, bytes: Uint8Array): Value | undefined =>
  bytes.length > bytesMax ? undefined : schema.safeParse(parseJson(new TextDecoder().decode(bytes))).data;

export interface Backoff extends BackoffRange {
  readonly triesMax: number;
}

export interface RequestType<Request, Response> {
  /** The name under which the stream is opened. Requests that share one are told apart by their schemas. */
  readonly service: string;
  /** Why a member with this role may not ask; null if it may. The handler checks what depends on the request. */
  readonly who: (role: Role) => Failure | null;
  /** The response to a member that may not ask. Without one, its stream is aborted. */
  refusal?(failure: Failure, request: Request): Response;
  readonly request: MessageType<Request>;
  readonly response: MessageType<Response>;
  /** For the whole exchange. Without it, only opening the stream and a minute of silence time out. */
  readonly timeoutMs?: number;
  /** For a large request that has its service to itself: how many from one machine are read at a time. The others wait. */
  readonly perPeerMax?: number;
  /** Whether the handler may take minutes, and sends keep-alives meanwhile. */
  readonly keepsAlive?: true;
  /** For `PeerRpc.retry`. */
  readonly retry?: Backoff;
}

export const defineRequest = <Request, Response>(
  type: RequestType<Request, Response>,
): RequestType<Request, Response> => type;

export type ValueOfMessage<Type> = Type extends MessageType<infer Value> ? Value : never;
export type RequestOf<Type extends { readonly request: unknown }> = ValueOfMessage<Type['request']>;
export type ResponseOf<Type extends { readonly response: unknown }> = ValueOfMessage<Type['response']>;

export const anyMember = (): null => null;
export const permittedTo =
  (permission: CommandPermission) =>
  (role: Role): Failure | null =>
    checkPermission(role, permission);
export const noObservers =
  (why: Text) =>
  (role: Role): Failure | null =>
    role === 'observer' ? makeFailure('not-authorised', why, msg('node.askForOtherRole')) : null;
