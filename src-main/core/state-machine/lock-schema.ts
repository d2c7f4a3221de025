import type { LockMode } from '../locks/commands.ts';
import { count, required, union, type LevelRequirement } from './schema.ts';

export const lockMode = union<LockMode>('LockMode', 'type', {
  exclusive: [1, 'Exclusive', {}],
  shared: [2, 'Shared', {}],
  permit: [3, 'Permit', { permits: required(1, count) }],
});

/** The feature level that each mode needs, since older machines could not apply a request for it. */
export const lockModeRequirements: Readonly<Record<LockMode['type'], LevelRequirement | null>> = {
  exclusive: null,
  shared: null,
  permit: null,
};
