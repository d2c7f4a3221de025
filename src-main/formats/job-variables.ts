import * as z from 'zod/mini';
import { byName } from './fields.ts';

export const encryptedVariablesField = z.object({ data: z.string(), keys: byName(z.string()) });

/** What a manifest's `variables` decrypt to. */
export const variableValuesSchema = z.object({
  env: byName(z.string()),
  /** The names in `env` that come from the caller's environment. Their values hold no placeholders. */
  inherited: z.array(z.string()),
  /** Left out by a machine whose owner allows no variables. */
  optionalEnv: byName(z.string()),
});
export type VariableValues = z.infer<typeof variableValuesSchema>;
