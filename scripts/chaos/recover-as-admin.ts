import { until } from '../swarm/node-process.ts';
import type { ChaosRecorder } from './chaos-recorder.ts';
import type { ChaosMachine } from './machines.ts';

const statusMs = 30_000;
const recoverMs = 60_000;

/**
 * Waits for a coordinator. If failed syncs have cost a majority of the voters their votes (invariant S3), it does what
 * an admin would: it reads the status, which must say so on every machine, and runs the recovery on two machines.
 */
export async function recoverIfVotesAreLost(
  machines: readonly ChaosMachine[],
  recorder: ChaosRecorder,
  withinMs: number,
): Promise<void> {
  const plan = await until('a coordinator, or a reason to recover', withinMs, async () => {
    for (const { node } of machines) {
      const planned = await node.api.swarm.recoverPlan();
      if (planned.survivors.length < machines.length) return null;
      if (planned.obstacle === null) return planned;
    }
    const overviews = await Promise.all(machines.map(({ node }) => node.api.swarm.overview()));
    return overviews.every(({ view }) => view.coordinator !== null) ? 'not needed' : null;
  });
  if (plan === 'not needed') return;
  const lost = (plan.renewed ?? []).map(({ name }) => name);
  for (const { name, hadFailingSyncs } of machines)
    if (lost.includes(name) && !hadFailingSyncs) recorder.violation(`${name} lost its vote without a failed sync`);
  for (const machine of machines) await expectAdviceToRecover(machine);
  if (!lost.every((name) => plan.warning.includes(name))) recorder.violation('the recovery warns of no loss');
  const opened = await until('two admins to recover', recoverMs, () => signOnEach(machines, lost));
  const kept = Math.max(...plan.survivors.flatMap(({ committed, votedThrough }) => [committed, votedThrough]));
  recorder.logAndPrint(`${lost.join(' and ')} had lost the vote: recovered with the log up to entry ${kept}`);
  excuseAnnouncedLosses(recorder, kept, opened.from);
}

async function expectAdviceToRecover({ name, node }: ChaosMachine): Promise<void> {
  await until(`the status of ${name} to advise a recovery`, statusMs, async () => {
    const { state, quorum, message } = (await node.api.swarm.overview()).view;
    const isHonest = state === 'no-quorum' && quorum.reachable < quorum.needed && quorum.mayFail === 0;
    return isHonest && message.includes('skein recover') ? true : null;
  });
}

/** Signs the order on one machine after another, until it has enough signatures. */
async function signOnEach(machines: readonly ChaosMachine[], abandon: string[]): Promise<{ from: number } | null> {
  for (const { node } of machines) {
    if ((await node.api.swarm.recoverPlan()).obstacle !== null) continue;
    const { opened } = await node.api.swarm.recover({ abandon });
    if (opened !== null) return opened;
  }
  return null;
}

/**
 * The plan said that the log is kept up to entry `kept`. Keys and locks that were used in the lost entries after it are
 * not judged; all others are.
 */
function excuseAnnouncedLosses(recorder: ChaosRecorder, kept: number, resumedAt: number): void {
  const { operations } = recorder;
  const lost = operations.filter(({ index }) => index !== undefined && index > kept && index < resumedAt);
  if (lost.length === 0) return;
  for (const { key } of lost) recorder.keysWithAnnouncedLoss.add(key);
  recorder.logAndPrint(`${lost.length} acknowledged operations came after that entry, and are lost as announced`);
}

/** Reads every key that was ever written, so that the check of the histories notices a write that has been lost. */
export async function readBackKeys({ name, node }: ChaosMachine, recorder: ChaosRecorder): Promise<void> {
  const written = recorder.operations.filter(({ kind }) => kind === 'put' || kind === 'cas' || kind === 'delete');
  for (const key of new Set(written.map((operation) => operation.key))) {
    const start = recorder.now;
    const { entry, provenance } = await node.api.kv.get({ key });
    recorder.operations.push({
      client: `${name}-read-back`,
      kind: 'get',
      key,
      arguments: {},
      start,
      end: recorder.now,
      result: { value: entry?.value ?? null },
      index: Math.max(provenance.slot, entry?.revision ?? 0),
    });
  }
}
