import type { MachineAttributes } from '../../shared/domain/machine-attributes.ts';

/** Detects this machine's attributes without user input. Attributes that cannot be determined are left empty. */
export type AttributeProbe = () => Promise<Omit<MachineAttributes, 'tags'>>;
