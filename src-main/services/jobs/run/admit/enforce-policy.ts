import type { Text } from '../../../../../shared/language/message.ts';
import { msg } from '../../../../../shared/language/msg.ts';
import { traitsOf } from '../../../../core/tasks/job-kinds.ts';
import type { Clock } from '../../../../ports/clock.ts';
import type { SharedResourceLimits } from '../../../../ports/process-runner.ts';
import type { AttemptWork } from '../../../common/attempt-work.ts';
import { strictnessOf, type SandboxPolicy } from './sandbox-policy.ts';

const pollMs = 1_000;

/** The parts of the owner's rules that are fixed for a process when it starts. */
interface Allowance {
  readonly sandboxStrictness: number;
  readonly cores: number;
  readonly memoryBytes: number;
}

const isStricter = (current: Allowance, granted: Allowance): boolean =>
  current.sandboxStrictness > granted.sandboxStrictness ||
  current.cores < granted.cores ||
  current.memoryBytes < granted.memoryBytes;

interface PolicySource {
  readonly clock: Clock;
  readonly sandboxPolicy: Pick<SandboxPolicy, 'rightsFor'>;
  readonly policy: () => { readonly limits: SharedResourceLimits };
}

/**
 * Watches another member's running process, and calls `stop` once the owner's rules no longer allow it as it was
 * started. Only tasks that are open-ended or can move are watched: an ordinary task may finish, since it would lose its
 * work. Returns a function that ends the watch.
 */
export function enforcePolicy(
  { spec, submitter }: Pick<AttemptWork, 'spec' | 'submitter'>,
  { clock, sandboxPolicy, policy }: PolicySource,
  refusal: () => Text | null,
  stop: (why: Text) => void,
): () => void {
  const { isOpenEnded, mayMove } = traitsOf(spec);
  if (!isOpenEnded && !mayMove) return () => undefined;

  const currentAllowance = (): Allowance => {
    // Only a task that can move is held to the limits: a smaller share is not worth ending someone's terminal for.
    const { cores = Infinity, memoryBytes = Infinity } = mayMove ? policy().limits : {};
    return { sandboxStrictness: strictnessOf(sandboxPolicy.rightsFor(submitter)), cores, memoryBytes };
  };
  const granted = currentAllowance();

  let cancel = clock.setTimer(pollMs, function check() {
    const isTightened = isStricter(currentAllowance(), granted);
    const why = refusal() ?? (isTightened ? msg('run.rulesTightened') : null);
    if (why === null) cancel = clock.setTimer(pollMs, check);
    else stop(why);
  });
  return () => cancel();
}
