import type { SessionId } from '../../../shared/domain/ids.ts';
import type { MachineAttributes } from '../../../shared/domain/machine-attributes.ts';

/** Publishes a machine's attributes (`facts`). They stay valid until replaced, even while the machine is offline. */
export interface InventoryCommand {
  readonly type: 'machine-described';
  readonly session: SessionId;
  readonly facts: MachineAttributes;
}
