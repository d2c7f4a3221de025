import { labelledStatus } from '../../../shared/contract/machine-status-labels.ts';
import type { MachineStatus } from '../../../shared/contract/machine-status.ts';
import type { Absence } from '../../../shared/domain/member.ts';
import type { Unavailability } from '../../../shared/domain/sharing-conditions.ts';
import type { Text, Unrendered } from '../../../shared/language/message.ts';
import { msg } from '../../../shared/language/msg.ts';
import type { MachineReport } from '../../formats/machine-report.ts';
import { dayAndTime, formatUnavailability } from './unavailability.ts';

export interface MachineState {
  readonly presence: 'online' | 'connecting' | 'too-old' | Absence | 'unreachable' | 'never-seen';
  readonly paused: MachineReport['paused'];
  readonly problem: MachineReport['problem'];
  readonly unavailable: Unavailability | null;
  /** As set by its owner. Until the machine has reported, this is also 0 while it is paused or its disk is full. */
  readonly slots: number | null;
}

export interface MachineFacts extends MachineState {
  readonly tasks: number;
}

/** Something that keeps a machine from starting tasks. `text` is a phrase to follow its name. */
export interface MachineCondition {
  readonly kind: Exclude<MachineStatus['kind'], 'idle' | 'working' | 'maybe-paused'>;
  readonly text: Text;
}

const absenceTexts = {
  'too-old': msg('machine.tooOld'),
  asleep: msg('machine.asleep'),
  off: msg('machine.off'),
  unreachable: msg('machine.unreachable'),
  'never-seen': msg('machine.neverSeen'),
};

/** All conditions that apply, the most serious first. */
export function machineConditions(facts: MachineState, now: number): readonly MachineCondition[] {
  const { presence, problem, paused, slots, unavailable } = facts;
  const found: MachineCondition[] = [];
  if (presence !== 'online' && presence !== 'connecting') found.push({ kind: presence, text: absenceTexts[presence] });
  if (problem !== undefined)
    found.push({ kind: problem, text: problem === 'faulty' ? msg('machine.faulty') : msg('machine.diskFull') });
  if (paused !== null) {
    const { until } = paused;
    const text = until === null ? msg('machine.paused') : msg('machine.pausedUntil', dayAndTime(until, now));
    found.push({ kind: 'paused', text });
  }
  if (slots === 0) found.push({ kind: 'no-slots', text: msg('machine.noSlots') });
  if (unavailable !== null) found.push({ kind: 'unavailable', text: formatUnavailability(unavailable, now) });
  if (presence === 'connecting') found.push({ kind: presence, text: msg('machine.connecting') });
  return found;
}

/** The one status of a machine, which every view and confirmation shows. */
export function machineStatus(facts: MachineFacts, now: number): Unrendered<MachineStatus> {
  const kind = machineConditions(facts, now)[0]?.kind;
  const { tasks, paused, unavailable } = facts;
  if (kind === 'paused' && paused !== null && paused.until !== null)
    return labelledStatus(kind, tasks, msg('machine.labelPausedUntil', dayAndTime(paused.until, now)));
  if (kind !== 'unavailable' || unavailable === null) return labelledStatus(kind, tasks);
  if (unavailable.why === 'hours')
    return labelledStatus(kind, tasks, msg('machine.labelUnavailableUntil', dayAndTime(unavailable.until, now)));
  return labelledStatus(
    kind,
    tasks,
    unavailable.why === 'battery' ? msg('machine.labelOnBattery') : msg('machine.labelInUse'),
  );
}
