import type { NodeId } from '../../shared/domain/ids.ts';

/** The result of looking up who provides something in the DHT. */
export interface DhtProviders {
  /** The other members that have announced it. */
  readonly nodes: readonly NodeId[];
  /** Whether another member has answered, or there is none. Otherwise `nodes` is only what this machine knew. */
  readonly isAnswered: boolean;
}
