/** Tells the owner whether tasks run in views on this machine, and how to get them. */
import type { Finding } from '../../../shared/contract/diagnosis.ts';
import type { Overview } from '../../../shared/contract/swarm.ts';
import { restrictsCommands, type AcceptLimits } from '../../../shared/domain/accept-limits.ts';
import type { Unrendered } from '../../../shared/language/message.ts';
import { msg } from '../../../shared/language/msg.ts';
import type { ViewFlaw } from '../../ports/file-view.ts';

type FilesOnDemand = NonNullable<Unrendered<Overview>['filesOnDemand']>;

export function describeFilesOnDemand(flaw: ViewFlaw | null, limits: AcceptLimits): FilesOnDemand {
  if (flaw !== null) return { isOn: false, reason: flaw.reason, remedy: flaw.remedy };
  return restrictsCommands(limits) ? { isOn: false, reason: msg('fuse.onlyOwnTasks') } : { isOn: true };
}

/** Never `bad`: a machine without views still runs tasks. */
export const filesOnDemandFinding = ({ isOn, reason, remedy }: FilesOnDemand): Unrendered<Finding> => ({
  about: 'files',
  state: isOn ? 'good' : 'notice',
  text: reason ?? msg('fuse.works'),
  next: remedy ?? '',
});
