/** Turns a step that would let a machine run a job into advice for the user: which command to run, and on which machine. */
import type { Advice } from '../../../../shared/contract/machine-status.ts';
import type { NodeId } from '../../../../shared/domain/ids.ts';
import { matchMachines } from '../../../../shared/domain/machine-lookup.ts';
import { quoteShellCommand } from '../../../../shared/domain/shell-quote.ts';
import { sentences, type Text, type Unrendered } from '../../../../shared/language/message.ts';
import { msg } from '../../../../shared/language/msg.ts';
import type { Candidate, Step } from './machine-obstacles.ts';

/** All members, as seen from `self`. */
export interface Viewpoint {
  readonly self: NodeId;
  readonly members: readonly Candidate[];
}

const refOf = ({ worker }: Candidate): Advice['machine'] => ({ id: worker.node, name: worker.name });

/** The machine on which a step for `target` is to be taken. This machine is preferred if it has the permission. */
export function actorOf({ self, members }: Viewpoint, target: Candidate, { by }: Step): Candidate {
  const viewer = members.find(({ worker }) => worker.node === self) ?? target;
  if (by === 'anyone') return viewer.role === 'observer' ? target : viewer;
  if (by === 'owner') return target;
  if (by === 'manager') return viewer.role === 'admin' && target.isManaged ? viewer : target;
  const admins = [viewer, ...members].filter(({ role }) => role === 'admin');
  return admins.find(({ state }) => state.presence === 'online') ?? admins[0] ?? viewer;
}

export function toAdvice(viewpoint: Viewpoint, target: Candidate, step: Step): Unrendered<Advice> {
  const actor = actorOf(viewpoint, target, step);
  const machines = viewpoint.members.map(refOf);
  const remote = step.by === 'manager' && actor !== target ? ['--machine', { node: target.worker.node }] : [];
  const resolve = (arg: string | { readonly node: NodeId }) =>
    typeof arg === 'string' ? [arg] : argumentFor(machines, arg.node);
  const args = step.args === undefined ? undefined : [...step.args, ...remote].flatMap(resolve);
  return {
    machine: refOf(target),
    action: step.action,
    text: step.text,
    command: args === undefined ? undefined : quoteShellCommand(['skein', ...args]),
    runOn: refOf(actor),
  };
}

/** A machine's name, or its id if a command would take the name for something else. Nothing for a former member. */
function argumentFor(machines: readonly Advice['machine'][], node: NodeId): string[] {
  const name = machines.find(({ id }) => id === node)?.name;
  if (name === undefined) return [];
  const isUnique = matchMachines(machines, name).every(({ id }) => id === node);
  const looksLikeSyntax = /^(-|everyone$|all$)|[,:]/i.test(name);
  return [isUnique && !looksLikeSyntax ? name : node];
}

export const formatAdvice = (self: NodeId, advice: readonly Unrendered<Advice>[]): Text =>
  sentences(
    ...advice.map(({ text: step, command, runOn }) => {
      if (command === undefined) return step;
      return runOn.id === self
        ? msg('machine.runHere', { step, command })
        : msg('machine.runThere', { step, command, name: runOn.name });
    }),
  );
