import { whyIsolationUnavailable } from '../../chaos/isolation.ts';
import { VirtualNetwork } from '../../chaos/virtual-network.ts';
import { findSystemTool } from '../../tools/system-tools.ts';

/** The network namespace in which a machine's processes run, and the machine's address in it. */
export interface BenchHost {
  readonly address: string;
  /** Command prefix that enters the namespace. */
  readonly inside: readonly string[];
}

/** Environment variable that is set once the benchmark runs inside its isolated namespaces. */
export const insideVariable = 'SKEIN_BENCH_INSIDE';

/** Returns why throttled links cannot be set up on this host, or null if they can. */
export const whyLinksUnavailable = (): string | null =>
  findSystemTool('tc') === null ? 'tc is not installed (Debian: apt-get install iproute2)' : whyIsolationUnavailable();

/** Creates `count` hosts, each with a link limited to `megabits` Mbit/s in each direction. */
export function createThrottledHosts(count: number, megabits: number): readonly BenchHost[] {
  const network = new VirtualNetwork(count);
  return Array.from({ length: count }, (_, index) => {
    network.limitBandwidth(index, megabits);
    return { address: network.address(index), inside: network.inside(index) };
  });
}
