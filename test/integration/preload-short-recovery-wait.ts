/** Preloaded into a node process, so that a single admin can force a new quorum after seconds instead of a day. */
import { rewriteSources } from '../simulator/mutants/rewrite-sources.ts';

rewriteSources([
  {
    file: 'src-main/swarm/recovery-approval.ts',
    original: 'export const singleAdminDelayMs = 24 * 3_600_000;',
    mutated: 'export const singleAdminDelayMs = 8_000;',
  },
]);
