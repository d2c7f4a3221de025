import type { NodeId, WallTime } from '../../../shared/domain/ids.ts';
import { closedPolicy, nextSwarm, slotsMax, type OwnerPolicy } from '../../formats/owner-policy.ts';
import { records } from '../../formats/records.ts';
import { StoredRecord, type ValueOfRecord } from '../../store/record.ts';
import { departedSince, type Departures } from '../../swarm/departures.ts';
import { KeyedMutex } from '../common/concurrency.ts';
import { FailureError, failureError, makeFailure } from '../../../shared/domain/failure.ts';
import { msg } from '../../../shared/language/msg.ts';

type StoredPolicy = ValueOfRecord<typeof records.policy>;

export type PolicyUpdate = Partial<OwnerPolicy> | (() => Promise<Partial<OwnerPolicy>>);

export const notManaged = makeFailure('not-authorised', msg('swarm.notManaged'), msg('swarm.allowManagement'));

/** Returns the policy in effect at a given time: a paused machine has no slots. */
export function effectivePolicy(policy: OwnerPolicy, at: WallTime): OwnerPolicy {
  const { paused } = policy;
  if (paused === null) return policy;
  return paused.until !== null && paused.until <= at ? { ...policy, paused: null } : { ...policy, slots: 0 };
}

/** The machines that the owner has last chosen, even if nobody or everyone is accepted now. */
export const latestList = ({ accepts, lastListed }: OwnerPolicy): NodeId[] | undefined =>
  accepts.from === 'listed' ? [...accepts.members] : lastListed;

/** Allowed saved jobs lose their commands but stay in `only`, because an empty list would allow every program. */
const withoutPermissions = ({ limits, ...policy }: OwnerPolicy): StoredPolicy => ({
  ...policy,
  accepts: { from: 'nobody' },
  lastListed: undefined,
  fullRights: [],
  departures: undefined,
  limits: { ...limits, saved: undefined, answers: limits.answers.filter(({ about, yes }) => !yes && about !== 'job') },
  wakes: false,
  managedBy: undefined,
  decided: false,
});

/** The owner's refusals stay. */
function withoutMachines(policy: StoredPolicy, departed: readonly string[]): StoredPolicy {
  const { accepts, lastListed, fullRights, limits } = policy;
  const stays = (id: string): boolean => !departed.includes(id);
  const answers = limits.answers.filter(({ about, value, yes }) => about !== 'machine' || !yes || stays(value));
  const rest = {
    ...policy,
    lastListed: lastListed?.filter(stays),
    fullRights: fullRights.filter(stays),
    limits: { ...limits, answers },
  };
  if (accepts.from !== 'listed') return rest;
  const members = accepts.members.filter(stays);
  return { ...rest, accepts: members.length === 0 ? { from: 'nobody' } : { from: 'listed', members } };
}

/** Returns the policy that applies in `swarm`: the machine's restrictions, and the permissions that were given to it. */
function policyIn(swarm: string, policy: StoredPolicy, wasMember: boolean): StoredPolicy {
  const mayBeLeftOver = swarm === nextSwarm && wasMember;
  const applies = policy.swarm === undefined ? !mayBeLeftOver : policy.swarm === swarm || policy.swarm === nextSwarm;
  if (!applies) return { ...withoutPermissions(policy), swarm };
  return { ...policy, swarm, managedBy: policy.managedBy === nextSwarm ? swarm : policy.managedBy };
}

/** Stores the owner's policy. Until there is one, the machine accepts nobody. */
export class PolicyFile {
  readonly #file: StoredRecord<StoredPolicy>;
  readonly #writes = new KeyedMutex();
  #policy: StoredPolicy;
  #isClosed = false;

  private constructor(file: StoredRecord<StoredPolicy>, policy: StoredPolicy) {
    this.#file = file;
    this.#policy = policy;
  }

  /** `slots`, given when the process was started, overrides the file. Throws a FailureError on disk errors. */
  static async open(home: string, slots: number | undefined): Promise<PolicyFile> {
    const file = new StoredRecord(records.policy, home);
    const policy = (await file.read()) ?? closedPolicy;
    return new PolicyFile(file, slots === undefined ? policy : { ...policy, slots: Math.min(slots, slotsMax) });
  }

  get current(): OwnerPolicy {
    return this.#policy;
  }

  /** Whether the owner has chosen whose work to accept in this swarm: "nobody" may be a choice or just the default. */
  get isDecided(): boolean {
    return this.#policy.decided !== false;
  }

  /**
   * Withdraws the permissions that were given to another swarm. Call it before taking part in a swarm, and with null
   * when in none. `wasMember` tells whether the machine has ever been in one, which the files of 0.4 do not say.
   * Throws a FailureError on disk errors, but is in effect even then.
   */
  bindTo(id: string | null, wasMember = true): Promise<void> {
    const swarm = id ?? nextSwarm;
    return this.#writes.run(this.#file.path, async () => {
      this.#policy = policyIn(swarm, this.#policy, wasMember);
      const stored = (await this.#file.read()) ?? closedPolicy;
      // Neither the defaults nor the `--slots` of this process are the owner's settings.
      if (stored !== closedPolicy && stored.swarm !== swarm)
        await this.#file.write({ ...this.#policy, slots: stored.slots });
    });
  }

  /**
   * Withdraws the permissions of the machines that have departed since the last call, and returns whether any has. This is in
   * effect at once, and even if it then throws a FailureError for a disk error.
   */
  async endRights(departures: Departures): Promise<boolean> {
    const departed = departedSince(this.#policy.departures ?? {}, departures);
    if (departed.length === 0) return false;
    const withdraw = (): void => void (this.#policy = { ...withoutMachines(this.#policy, departed), departures });
    withdraw();
    await this.#writes.run(this.#file.path, async () => {
      // A change that was being written has brought the earlier lists back.
      withdraw();
      const stored = (await this.#file.read()) ?? closedPolicy;
      if (stored !== closedPolicy && !this.#isClosed) await this.#file.write({ ...this.#policy, slots: stored.slots });
    });
    return true;
  }

  /**
   * The change is on disk and in effect when this resolves. One that depends on the current policy must be a function:
   * nothing else changes the policy while that runs. Throws a FailureError on disk errors.
   */
  set(update: PolicyUpdate, isRemote = false): Promise<OwnerPolicy> {
    return this.#writes.run(this.#file.path, async () => {
      if (this.#isClosed) throw failureError('not-running', msg('status.leavingOrStopping'));
      // The owner may have withdrawn the permission while this change waited.
      if (isRemote && (this.#policy.managedBy ?? nextSwarm) === nextSwarm) throw new FailureError(notManaged);
      const change = typeof update === 'function' ? await update() : update;
      const choice = change.accepts && { decided: undefined, lastListed: latestList(this.#policy) };
      const next = { ...this.#policy, ...change, ...choice };
      await this.#file.write(next);
      return (this.#policy = next);
    });
  }

  /** The process can outlive the node, and the end of a timed pause must not overwrite the settings of the next one. */
  close(): Promise<void> {
    return this.#writes.run(this.#file.path, async () => void (this.#isClosed = true));
  }
}
