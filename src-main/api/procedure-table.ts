import { getEventIteratorSchemaDetails, isContractProcedure, type AnyContractProcedure } from '@orpc/contract';
import type { $ZodType } from 'zod/v4/core';
import { createOutputParser } from '../../shared/contract/output-parser.ts';
import { contract } from '../../shared/contract/contract.ts';
import { badInputFailure } from '../../shared/contract/input-errors.ts';
import { fail, ok, makeFailure, type Result } from '../../shared/domain/failure.ts';
import { isObject } from '../../shared/domain/json.ts';
import { english } from '../../shared/language/message.ts';
import { msg } from '../../shared/language/msg.ts';
import type { Call, SkeinServices } from './service-interfaces.ts';
import { checkUnknownFields } from './unknown-fields.ts';

/** A procedure of the contract bound to its service method, with its input and output validation. */
export interface BoundProcedure {
  /** Returns an async iterable for a subscription, otherwise a promise. */
  call(input: unknown, call: Call): AsyncIterable<unknown> | Promise<unknown>;
  /** Validates the input and fills in defaults; fails with `bad-input`, naming the problem. */
  check(input: unknown): Result<unknown>;
  /** Fails for an unknown field that must not be ignored, and returns warnings for the others and for likely mistakes. */
  checkFields?(input: unknown): Result<readonly string[]>;
  /** Whether this call may stay open until something happens, as a subscription does. */
  waits?(input: unknown): boolean;
  /** Parses a result, or a subscription frame, with the output schema. Throws if it does not match. */
  shape?(answer: unknown): unknown;
}

type Method = (...args: unknown[]) => AsyncIterable<unknown> | Promise<unknown>;

/** Every procedure of the contract by its dotted name. */
export function createProcedureTable(services: SkeinServices): ReadonlyMap<string, BoundProcedure> {
  const table = new Map<string, BoundProcedure>();
  for (const [area, procedures] of Object.entries(contract)) {
    const methods = (services as Readonly<Record<string, Readonly<Record<string, Method>>>>)[area];
    for (const [name, procedure] of Object.entries(procedures as Record<string, unknown>)) {
      const method = methods?.[name];
      if (method !== undefined && isContractProcedure(procedure))
        table.set(`${area}.${name}`, bindProcedure(`${area}.${name}`, procedure, method.bind(methods)));
    }
  }
  return table;
}

/** A level of a name that is a wildcard in MQTT or NATS, or the star of a glob. */
const wildcard = /(?<=^|[/.])[#+>](?=$|[/.])|\*/;

/** Warns of a subscription to a name that looks like a pattern. It stays valid, since a topic may have such a name. */
function wildcardWarnings(procedure: string, input: unknown): readonly string[] {
  // A subscriber that resumes has been told already.
  if (procedure !== 'topics.subscribe' || !isObject(input) || input['cursor'] !== undefined) return [];
  const topic = typeof input['topic'] === 'string' ? input['topic'].slice(0, 100) : '';
  const at = topic.search(wildcard);
  return at < 0 ? [] : [english(msg('messaging.noWildcards', { topic, start: topic.slice(0, at) }))];
}

/** These accompany a submission and the desktop app, which must work however many clients wait. */
const alwaysAdmitted = new Set(['tasks.watchSubmission', 'host.watch']);

/** A job that is followed counts from its submission, so that its command is refused before it runs rather than after. */
const asksToWait = (input: unknown): boolean =>
  isObject(input) && (Number(input['waitMs']) > 0 || input['isFollowed'] === true);

function bindProcedure(path: string, procedure: AnyContractProcedure, method: Method): BoundProcedure {
  const schema = procedure['~orpc'].inputSchema;
  const shape = createOutputParser(procedure);
  const isSubscription = getEventIteratorSchemaDetails(procedure['~orpc'].outputSchema) !== undefined;
  const waits = isSubscription ? () => !alwaysAdmitted.has(path) : asksToWait;
  if (schema === undefined)
    return {
      shape,
      waits,
      call: (_, call) => method(call),
      check: (input) => (input === null || input === undefined ? ok(null) : { ok: false, failure: noInput }),
    };
  return {
    shape,
    waits,
    call: (input, call) => method(input, call),
    checkFields: (input) => {
      const warnings = checkUnknownFields(path, schema as $ZodType, input);
      return warnings.ok ? ok([...warnings.value, ...wildcardWarnings(path, input)]) : warnings;
    },
    check: (input) => {
      const checked = schema['~standard'].validate(input);
      if (checked instanceof Promise) return fail('internal', msg('input.asyncSchema'));
      if (checked.issues === undefined) return ok(checked.value);
      return { ok: false, failure: badInputFailure(checked.issues) };
    },
  };
}

const noInput = makeFailure('bad-input', msg('input.takesNoInput'), msg('input.omitInput'));
