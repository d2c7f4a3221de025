import { makeFailure, toFailure, type Failure, type Result } from '../../../../shared/domain/failure.ts';
import type { NodeId } from '../../../../shared/domain/ids.ts';
import { msg } from '../../../../shared/language/msg.ts';
import type { Clock } from '../../../ports/clock.ts';
import type { FileView, ViewDriver, ViewFlaw, ViewRequest } from '../../../ports/file-view.ts';
import type { MountFolder } from './mount-folder.ts';

/**
 * Fails the views that wait when this machine goes to sleep. Its code is `peer-unreachable` and its message `fuse.asleep`. The task is
 * not at fault, so the attempt must end as that of a lost machine.
 */
const sleepFailure = makeFailure('peer-unreachable', msg('fuse.asleep'));

const firstRetestMs = 10_000;
const retestMsMax = 30 * 60_000;

export interface MachineViewsOptions {
  /** Why this node does not even try; null if it does. */
  readonly ruledOut: ViewFlaw | null;
  readonly folder: Pick<MountFolder, 'pointFor' | 'prepare' | 'mounted' | 'removeIfUnused'>;
  readonly createDriver: (mountPoint: string) => ViewDriver;
  readonly clock: Pick<Clock, 'setTimer'>;
  /** Called after each test. */
  readonly tested: (flaw: ViewFlaw | null) => void;
}

/** Knows whether this machine can show tasks a view, and has the drivers that do. */
export class MachineViews {
  readonly #options: MachineViewsOptions;
  /** By mount point. */
  readonly #drivers = new Map<string, ViewDriver>();
  #flaw: ViewFlaw | null | undefined;
  #test: Promise<ViewFlaw | null> | null = null;
  #retestMs = firstRetestMs;
  #cancelRetest = (): void => undefined;
  #isAsleep = false;
  #isStopped = false;

  constructor(options: MachineViewsOptions) {
    this.#options = options;
    this.#flaw = options.ruledOut ?? undefined;
  }

  /** The result of the last test: null if views work, and undefined until the first has ended. */
  get flaw(): ViewFlaw | null | undefined {
    return this.#flaw;
  }

  /** Waits only for the first test, which also removes the mounts of an earlier run. */
  async isAvailable(): Promise<boolean> {
    return (this.#flaw === undefined ? await this.test() : this.#flaw) === null;
  }

  /** Tests a view now. A test that fails for a reason that may pass is repeated later. */
  test(): Promise<ViewFlaw | null> {
    if (this.#options.ruledOut !== null) return Promise.resolve(this.#options.ruledOut);
    if (this.#isStopped) return Promise.resolve({ reason: msg('fuse.ended'), isAbsent: false });
    return (this.#test ??= this.#findFlaw()
      .catch((error: unknown) => ({
        reason: msg('fuse.testFailed', { detail: toFailure(error).message }),
        isAbsent: false,
      }))
      .then((flaw) => this.#conclude(flaw)));
  }

  /**
   * Each submitter has a mount of its own. Linux allows one rename between folders at a time in a mount, so a rename that waits for an
   * absent submitter would otherwise hold up the tasks of all others.
   */
  driverFor(submitter: NodeId): Pick<ViewDriver, 'open'> & { readonly mountPoint: string } {
    return { mountPoint: this.#options.folder.pointFor(submitter), open: (request) => this.#open(submitter, request) };
  }

  /** Resolves when no process waits in a view, so that Linux can suspend the machine. */
  async reportSleep(isAsleep: boolean): Promise<void> {
    this.#isAsleep = isAsleep;
    const drivers = [...this.#drivers.values()];
    if (isAsleep) await Promise.all(drivers.map((driver) => driver.endWaiting(sleepFailure)));
    else for (const driver of drivers) driver.resume();
  }

  async stop(): Promise<void> {
    this.#isStopped = true;
    this.#cancelRetest();
    if (this.#options.ruledOut !== null) return;
    await Promise.all([...this.#drivers.values()].map((driver) => driver.stop()));
    await this.#test;
    await this.#options.folder.removeIfUnused();
  }

  async #open(submitter: NodeId, request: ViewRequest): Promise<Result<FileView>> {
    const { folder } = this.#options;
    await this.isAvailable();
    const flaw = this.#flaw ?? (await folder.prepare());
    if (this.#isStopped) return { ok: false, failure: makeFailure('cancelled', msg('fuse.ended')) };
    const opened: Result<FileView> =
      flaw === null
        ? await this.#driverAt(folder.pointFor(submitter)).open(request)
        : { ok: false, failure: failureOf(flaw) };
    // Mounting has worked before, so the system has changed, and other machines should stop counting on this one.
    if (!opened.ok && opened.failure.code === 'precondition-failed' && this.#flaw === null) void this.test();
    return opened;
  }

  #driverAt(mountPoint: string): ViewDriver {
    return this.#drivers.getOrInsertComputed(mountPoint, () => {
      const driver = this.#options.createDriver(mountPoint);
      if (this.#isAsleep) void driver.endWaiting(sleepFailure);
      return driver;
    });
  }

  async #findFlaw(): Promise<ViewFlaw | null> {
    const { folder } = this.#options;
    const flaw = await folder.prepare();
    if (flaw !== null) return flaw;
    // A driver's test replaces the mount that it finds, and its stop removes its own.
    for (const stale of folder.mounted()) if (!this.#drivers.has(stale)) await this.#testAt(stale);
    return this.#testAt(folder.pointFor('test'));
  }

  async #testAt(mountPoint: string): Promise<ViewFlaw | null> {
    if (this.#isStopped) return { reason: msg('fuse.ended'), isAbsent: false };
    const driver = this.#driverAt(mountPoint);
    try {
      return await driver.flaw();
    } finally {
      await driver.stop();
      this.#drivers.delete(mountPoint);
    }
  }

  #conclude(flaw: ViewFlaw | null): ViewFlaw | null {
    const { clock, tested } = this.#options;
    this.#test = null;
    this.#flaw = flaw;
    this.#cancelRetest();
    if (this.#isStopped) return flaw;
    if (flaw === null) this.#retestMs = firstRetestMs;
    else if (!flaw.isAbsent) {
      this.#cancelRetest = clock.setTimer(this.#retestMs, () => void this.test());
      this.#retestMs = Math.min(2 * this.#retestMs, retestMsMax);
    }
    tested(flaw);
    return flaw;
  }
}

const failureOf = ({ reason, remedy }: ViewFlaw): Failure => makeFailure('precondition-failed', reason, remedy);
