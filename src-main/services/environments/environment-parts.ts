import type { PeerRpc } from '../common/peer-rpc.ts';
import type { ProgramRegistry } from '../programs/program-registry.ts';
import type { Environments } from './environments.ts';
import type { PackageExchange } from './package-exchange.ts';
import type { ProgramChecker } from './program-checker.ts';

/** The components that bring programs to machines. */
export interface EnvironmentParts {
  readonly programs: ProgramRegistry;
  readonly packages: PackageExchange;
  readonly environments: Environments;
  readonly checker: ProgramChecker;
  readonly rpc: Pick<PeerRpc, 'askAll'>;
}
