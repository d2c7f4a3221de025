import type { LockMode } from '../locks/commands.ts';
import { count, required, union } from './schema.ts';

export const lockMode = union<LockMode>('LockMode', 'type', {
  exclusive: [1, 'Exclusive', {}],
  shared: [2, 'Shared', {}],
  permit: [3, 'Permit', { permits: required(1, count) }],
});
