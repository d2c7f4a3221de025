import { platform } from 'node:os';
import { join } from 'node:path';
import { unwrapResult } from '../../shared/domain/failure.ts';
import type { Text } from '../../shared/language/message.ts';
import { systemLocales } from '../adapters/process/local-locale.ts';
import { lockFile } from '../adapters/disk/process-lock.ts';
import { usableLinks } from '../adapters/libp2p/local-addresses.ts';
import { probeMulticast } from '../adapters/libp2p/multicast-probe.ts';
import { createAutostartSwitch } from '../adapters/process/autostart-switch.ts';
import { desktopFileManager } from '../adapters/process/file-manager.ts';
import { hasLogind } from '../adapters/process/logind-signals.ts';
import { watchSleep } from '../adapters/process/sleep-watch.ts';
import { localSockets } from '../adapters/system/local-sockets.ts';
import { systemClock } from '../adapters/system/system-clock.ts';
import type {
  BulkOutput,
  ResultDownload,
  ServiceCalls,
  SkeinServices,
  UploadHandler,
} from '../api/service-interfaces.ts';
import type { AttachToTask } from '../ports/task-attachment.ts';
import { createServiceCalls } from '../services/calls/service-calls.ts';
import { version } from '../../shared/domain/version.ts';
import { createTakeUpload } from '../services/files/inputs/browser-uploads.ts';
import { RecentFolders } from '../services/files/inputs/recent-folders.ts';
import { createResultDownload } from '../services/files/results-service.ts';
import { createAttachToTask } from '../services/jobs/attach/attach-to-task.ts';
import { createBulkOutput } from '../services/jobs/output/bulk-output.ts';
import { MessageDeliveries } from '../services/queues/message-deliveries.ts';
import { ChangesWithoutSwarm } from '../services/files/results/changes-without-swarm.ts';
import { createServices } from '../services/services.ts';
import { effectivePolicy } from '../services/swarm/owner-policy.ts';
import { findSwarmHome, reserveFolders, restrictHomePermissions } from '../services/swarm/swarm-home.ts';
import { openMachine, type MachineContext, type SkeinOptions } from './machine.ts';
import { createMembershipParts, type MembershipParts } from './membership.ts';

export { openJsonLogger } from '../adapters/system/json-logger.ts';
export type { SkeinOptions } from './machine.ts';

export interface Skein {
  readonly services: SkeinServices;
  readonly bulkOutput: BulkOutput;
  readonly serviceCalls: ServiceCalls;
  readonly attachToTask: AttachToTask;
  readonly takeUpload: UploadHandler;
  readonly resultDownload: ResultDownload;
  /** Starts the peer if the home belongs to a swarm. Throws a FailureError that names the problem. */
  start(): Promise<void>;
  slots(): number;
  /** Call before disconnecting clients to stop: gives queue messages in progress a moment to finish. */
  drain(): Promise<void>;
  /** Stops running attempts, closes the session, then stops everything else. */
  stop(): Promise<void>;
}

/**
 * Opens a home and builds everything this machine needs, with or without a swarm. Throws a FailureError if the home or
 * disk is unusable.
 */
export async function createSkein(options: SkeinOptions): Promise<Skein> {
  const home = await findSwarmHome(options.home);
  const lock = unwrapResult(lockFile(join(home.root, 'state.lock')));
  try {
    await reserveFolders(home);
    await restrictHomePermissions(home);
    const machine = await openMachine(
      options,
      home,
      () => membership.lifecycle,
      () => skein.services,
    );
    const membership: MembershipParts = createMembershipParts(machine);
    const skein: Skein = await assemble(machine, membership, () => lock.release());
    return skein;
  } catch (error) {
    lock.release();
    throw error;
  }
}

async function assemble(machine: MachineContext, membership: MembershipParts, release: () => void): Promise<Skein> {
  const { options, logger, policy, sharing, changes, disk, retention, blobQuota } = machine;
  const { lifecycle, nearby } = membership;
  const deliveries = new MessageDeliveries(machine.runner.guard, systemClock);
  const draining = new AbortController();
  const services = await openServices(machine, membership, deliveries, draining.signal);
  let endSleepWatch: (() => void) | null = null;
  return {
    services,
    bulkOutput: createBulkOutput(lifecycle),
    attachToTask: createAttachToTask(lifecycle, systemClock),
    serviceCalls: createServiceCalls(lifecycle),
    takeUpload: createTakeUpload(lifecycle),
    resultDownload: createResultDownload(lifecycle, systemClock),
    start: async () => {
      await sharing.refresh();
      await lifecycle.resume();
      void machine.machineViews.isAvailable();
      disk.start();
      retention.start();
      blobQuota.start();
      if (options.watchesSleep === true && hasLogind())
        endSleepWatch = watchSleep({
          beforeSleep: () => machine.reportSleep(true),
          awake: () => void machine.reportSleep(false),
          failed: (reason) =>
            logger.warn('could not announce in time that this machine is going to sleep', { reason: String(reason) }),
        });
      if (options.mdns === false) return;
      const listening = await nearby.start();
      if (listening.ok) nearby.discover();
      else logger.warn('cannot discover nearby machines', { ...listening.failure });
    },
    slots: () => policy.current.slots,
    drain: () => {
      draining.abort();
      return deliveries.drain();
    },
    stop: async () => {
      endSleepWatch?.();
      machine.stayAwake.stop();
      sharing.stop();
      changes.stop();
      disk.stop();
      retention.stop();
      blobQuota.stop();
      await nearby.stop();
      await lifecycle.stop();
      await machine.machineViews.stop();
      await machine.mailStore.close();
      await policy.close();
      await machine.load.save();
      await machine.inventory.stop();
      await machine.runner.stop();
      release();
    },
  };
}

async function openServices(
  machine: MachineContext,
  { lifecycle, nearby, requests, invitations, currentName }: MembershipParts,
  deliveries: MessageDeliveries,
  stopping: AbortSignal,
): Promise<SkeinServices> {
  const { options, home, identity, logger, policy, sandboxPolicy, sharing, changes } = machine;
  const { host, managed, cable, disk, blobQuota } = machine;
  const recentFolders = await RecentFolders.open(home.root, logger);
  const startedAt = systemClock.wall();
  return createServices({
    loginEnvironment: machine.loginEnvironment,
    locales: systemLocales,
    stopping,
    invitations,
    requests,
    holder: lifecycle,
    membershipControl: lifecycle,
    neighbours: nearby,
    probe: {
      system: { os: platform(), executable: process.execPath },
      links: usableLinks,
      multicast: async () =>
        options.mdns === false || cable.isOut
          ? null
          : probeMulticast(identity.id, lifecycle.current?.membership.swarm ?? null),
    },
    fileManager: desktopFileManager(process),
    login: options.commandLine === undefined ? null : createAutostartSwitch(options.home, options.commandLine),
    host: host.service,
    managed,
    logger,
    policy,
    sharing,
    clock: systemClock,
    changes,
    recentFolders,
    sandboxPolicy,
    machineViews: machine.machineViews,
    changesWithoutSwarm: new ChangesWithoutSwarm(machine.undo, machine.store),
    kept: blobQuota,
    mailStore: machine.mailStore,
    guard: machine.runner.guard,
    deliveries,
    sockets: localSockets,
    startAgain: () => options.startAgain?.(),
    facts: () => {
      const at = systemClock.wall();
      const { slots, paused } = effectivePolicy(policy.current, at);
      const diskNotice = (votes: boolean): Text => disk.notice(votes);
      const diskHalted = (): boolean => disk.halts;
      const { isDecided: decided } = policy;
      const own = {
        version,
        home: home.root,
        name: currentName(),
        startedAt,
        slots,
        paused,
        decided,
        rest: sharing.rest,
      };
      return { ...own, at, diskNotice, diskHalted, kept: blobQuota.summary, managedBy: policy.current.managedBy };
    },
  });
}
