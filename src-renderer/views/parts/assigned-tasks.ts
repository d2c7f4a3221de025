import type { Peer } from '../../../shared/contract/peers.ts';
import { taskName } from '../../state/task-text.ts';

type AssignedTask = NonNullable<Peer['assigned']>['first'][number];

/** A task's file, item or number. The job's name is used only where the task has nothing else to tell it apart. */
export function taskCaption(task: AssignedTask, machine: Pick<Peer, 'name' | 'assigned'>): string {
  if (task.label === machine.name) return task.name;
  const hasSiblings = machine.assigned?.first.some(({ job, index }) => job === task.job && index !== task.index);
  return task.label === null && hasSiblings !== true ? task.name : taskName(task);
}

/** The other members whose tasks are on a machine, whether or not it would accept new ones from them. */
export function otherSubmitters({ id, assigned }: Pick<Peer, 'id' | 'assigned'>): string[] {
  const names = assigned?.first.flatMap(({ submitter }) => (submitter && submitter.id !== id ? submitter.name : []));
  return [...new Set(names)];
}
