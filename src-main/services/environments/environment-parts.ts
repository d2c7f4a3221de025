import type { PeerRpc } from '../common/peer-rpc.ts';
import type { ProgramQueries } from '../programs/program-queries.ts';
import type { ProgramRegistry } from '../programs/program-registry.ts';
import type { Environments } from './environments.ts';
import type { PackageExchange } from './package-exchange.ts';

/** The components that bring programs to machines. */
export interface EnvironmentParts {
  readonly programs: ProgramRegistry;
  readonly packages: PackageExchange;
  readonly environments: Environments;
  readonly programQueries: ProgramQueries;
  readonly rpc: Pick<PeerRpc, 'askAll'>;
}
