import type { JobSpec } from '../../../../../shared/domain/task.ts';
import type { Text } from '../../../../../shared/language/message.ts';
import { msg } from '../../../../../shared/language/msg.ts';
import { traitsOf } from '../../../../core/tasks/job-kinds.ts';
import type { Clock } from '../../../../ports/clock.ts';
import type { SharedResourceLimits } from '../../../../ports/process-runner.ts';
import type { SandboxPolicy } from './sandbox-policy.ts';

const pollMs = 1_000;

interface PolicySource {
  readonly clock: Clock;
  readonly sandboxPolicy: Pick<SandboxPolicy, 'strictness'>;
  readonly policy: () => { readonly limits: SharedResourceLimits };
}

/**
 * Calls `stop` once the owner's rules no longer allow a process as it was started. An ordinary task may finish, since it would
 * lose its work. Returns a function that ends the watch.
 */
export function enforcePolicy(
  spec: JobSpec,
  { clock, sandboxPolicy, policy }: PolicySource,
  refusal: () => Text | null,
  stop: (why: Text) => void,
): () => void {
  const { isOpenEnded, mayMove } = traitsOf(spec);
  if (!isOpenEnded && !mayMove) return () => undefined;
  const allowances = (): readonly number[] => {
    // A smaller share of the machine is not worth ending someone's terminal for.
    const { cores = Infinity, memoryBytes = Infinity } = mayMove ? policy().limits : {};
    return [-sandboxPolicy.strictness, cores, memoryBytes];
  };
  const granted = allowances();
  let cancel = clock.setTimer(pollMs, function check() {
    const isStricter = allowances().some((allowed, at) => allowed < (granted[at] ?? 0));
    const why = refusal() ?? (isStricter ? msg('run.rulesTightened') : null);
    if (why === null) cancel = clock.setTimer(pollMs, check);
    else stop(why);
  });
  return () => cancel();
}
