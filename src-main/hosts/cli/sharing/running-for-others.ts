import type { CliContext } from '../cli-context.ts';
import { isTarget } from '../arguments/machine-option.ts';

/** After a change of the owner's rules, names the jobs of other members that started here under the old ones. */
export async function reportRunningForOthers(context: CliContext): Promise<void> {
  const { client } = await context.node();
  // Rules can be set before the machine is in a swarm.
  const self = (await client.peers.list().catch(() => null))?.view.peers.find((peer) => isTarget(context, peer));
  if (self?.assigned === undefined || self.assigned.count === 0) return;
  const jobs = (await client.tasks.list()).view.jobs.filter(
    (job) => job.submitter.id !== self.id && job.status.activeOn.includes(self.id),
  );
  for (const { id, name, submitter } of jobs)
    context.note(`Job ${id} of ${submitter.name} still runs ${context.machine ? 'there' : 'here'}: ${name}`);
  if (jobs.length > 0)
    context.note(
      'Servers, terminals and tasks with --state stop if the new rules forbid them. Other tasks finish, unless you run: skein cancel JOB',
    );
}
