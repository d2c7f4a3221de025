import * as z from 'zod/mini';

const text = z.optional(z.string());

const installHintsSchema = z.object({
  /** The name under which people know it. */
  title: z.string(),
  /** The makers' download page, for a program that Skein cannot get. */
  homepage: text,
  apt: text,
  brew: text,
  winget: text,
  /** A command for systems whose package manager does not have it. */
  otherwise: text,
});
export type InstallHints = Readonly<z.infer<typeof installHintsSchema>>;

export const knownProgramSchema = z.extend(installHintsSchema, {
  name: z.string(),
  /** The variables of the user's environment that belong into the `env` of a job with `NAME[project]`. */
  callerVariables: z.array(z.string()),
});
export type KnownProgram = z.infer<typeof knownProgramSchema>;
