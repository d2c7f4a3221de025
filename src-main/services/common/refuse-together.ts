import { usageError } from '../../../shared/domain/failure.ts';
import { joined } from '../../../shared/language/message.ts';
import { msg } from '../../../shared/language/msg.ts';

/** Throws `bad-input` if any of the options that contradict `option` is set. */
export function refuseTogether(option: string, others: Readonly<Record<string, boolean>>): void {
  const other = Object.keys(others).find((name) => others[name]);
  if (other !== undefined)
    throw usageError(
      msg('input.mutuallyExclusive', { names: joined([option, other], ' and ') }),
      msg('submit.omitOne'),
    );
}
