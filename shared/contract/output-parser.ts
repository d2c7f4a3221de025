import { getEventIteratorSchemaDetails, type AnyContractProcedure } from '@orpc/contract';
import * as z from 'zod/mini';

/**
 * Returns a function that validates a procedure's result (or each frame of its stream) and fills in defaults for absent
 * fields. The function throws if the value does not match the output schema.
 */
export function createOutputParser(procedure: AnyContractProcedure): (answer: unknown) => unknown {
  const schema = procedure['~orpc'].outputSchema;
  const wanted = getEventIteratorSchemaDetails(schema)?.yields ?? schema;
  if (wanted === undefined) return (answer) => answer;
  let compiled: z.ZodMiniType | undefined;
  return (answer) => {
    // Most procedures are never called, so each schema is compiled at its first use.
    compiled ??= z.compile(wanted as z.ZodMiniType);
    const checked = compiled['~standard'].validate(answer);
    if (checked instanceof Promise) throw new Error('an output schema of the contract must check at once');
    if (checked.issues !== undefined)
      throw new Error(`an answer does not fit its schema: ${checked.issues[0]?.message}`);
    return checked.value;
  };
}
