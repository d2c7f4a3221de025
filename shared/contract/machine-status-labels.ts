import type { Text, Unrendered } from '../language/message.ts';
import { msg } from '../language/msg.ts';
import type { MachineStatus } from './machine-status.ts';

type Kind = MachineStatus['kind'];

export const machineStatusLabels: Readonly<Record<Kind, Text>> = {
  faulty: msg('machine.labelFaulty'),
  'disk-full': msg('machine.labelDiskFull'),
  working: msg('machine.labelWorking'),
  idle: msg('machine.labelIdle'),
  paused: msg('machine.labelPaused'),
  'maybe-paused': msg('machine.labelNoSlots'),
  unavailable: msg('machine.labelUnavailable'),
  'no-slots': msg('machine.labelNoSlots'),
  connecting: msg('machine.labelConnecting'),
  'too-old': msg('machine.labelTooOld'),
  unreachable: msg('machine.labelUnreachable'),
  asleep: msg('machine.labelAsleep'),
  off: msg('machine.labelOff'),
  'never-seen': msg('machine.labelNeverSeen'),
};

/** A status with its text. `condition` is what keeps the machine from starting tasks, and `label` says it more exactly. */
export function labelledStatus(condition: Kind | undefined, tasks: number, label?: Text): Unrendered<MachineStatus> {
  const kind = condition ?? (tasks === 0 ? 'idle' : 'working');
  const state = label ?? machineStatusLabels[kind];
  const [one, several] =
    kind === 'working'
      ? [msg('machine.runsOne'), msg('machine.runs', { tasks })]
      : [msg('machine.stillHasOne', { state }), msg('machine.stillHas', { state, tasks })];
  return { kind, tasks, text: tasks === 0 ? state : tasks === 1 ? one : several };
}
