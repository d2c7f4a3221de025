import { connect } from '../../src-main/hosts/client/main.ts';
import type { Skein } from '../../src-main/hosts/client/skein.ts';
import type { ChaosMachine } from './machines.ts';

/**
 * A `skein/client` connection on one machine. Like a user's application, it outlives the node process and reconnects by
 * itself.
 */
export interface MachineClient {
  readonly machine: ChaosMachine;
  readonly skein: Skein;
}

export const connectAll = (machines: readonly ChaosMachine[]): Promise<readonly MachineClient[]> =>
  Promise.all(machines.map(async (machine) => ({ machine, skein: await connect({ home: machine.node.home }) })));
