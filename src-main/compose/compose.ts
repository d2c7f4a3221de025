import { arch, hostname, platform } from 'node:os';
import { join } from 'node:path';
import type { Invitation } from '../../shared/contract/swarm.ts';
import { ok, unwrapResult } from '../../shared/domain/failure.ts';
import { english, type Text } from '../../shared/language/message.ts';
import { openContentStore } from '../adapters/disk/file-content-store.ts';
import { lockFile } from '../adapters/disk/process-lock.ts';
import { openSpaceReserve } from '../adapters/disk/space-reserve.ts';
import { rememberAddresses } from '../adapters/libp2p/address-book.ts';
import { openIdentity } from '../adapters/libp2p/identity.ts';
import { createInviter, type Inviter, type IssuedInvitation } from '../adapters/libp2p/inviter.ts';
import { joinWithLink } from '../adapters/libp2p/join.ts';
import { usableLinks } from '../adapters/libp2p/local-addresses.ts';
import { probeMulticast } from '../adapters/libp2p/multicast-probe.ts';
import { NearbyPairing } from '../adapters/libp2p/nearby-pairing.ts';
import { SimulatedCable } from '../adapters/libp2p/simulated-cable.ts';
import { createAutostartSwitch } from '../adapters/process/autostart-switch.ts';
import { bubblewrap } from '../adapters/process/bubblewrap.ts';
import { ChildProcessRunner } from '../adapters/process/child-process-runner.ts';
import { cloneFile } from '../adapters/process/clone-file.ts';
import { desktopFileManager } from '../adapters/process/file-manager.ts';
import { flushFileSystem } from '../adapters/process/flush-file-system.ts';
import { hasLogind } from '../adapters/process/logind-signals.ts';
import { usedMemoryBytes } from '../adapters/process/machine-memory.ts';
import { createOwnerActivityProbe } from '../adapters/process/owner-activity.ts';
import { inhibitIdleSleep } from '../adapters/process/sleep-inhibitor.ts';
import { watchSleep } from '../adapters/process/sleep-watch.ts';
import { localSockets } from '../adapters/system/local-sockets.ts';
import { systemClock } from '../adapters/system/system-clock.ts';
import { createProcedureTable } from '../api/procedure-table.ts';
import type {
  BulkOutput,
  ResultDownload,
  ServiceCalls,
  SkeinServices,
  UploadHandler,
} from '../api/service-interfaces.ts';
import type { Logger } from '../ports/logger.ts';
import type { AttachToTask } from '../ports/task-attachment.ts';
import { createServiceCalls } from '../services/calls/service-calls.ts';
import { ChangeNotifier } from '../services/common/live-view.ts';
import { version } from '../services/common/version.ts';
import { BlobQuota } from '../services/disk/blob-quota.ts';
import { DiskMonitor } from '../services/disk/disk-monitor.ts';
import { Retention } from '../services/disk/retention.ts';
import { UndoStore } from '../services/files/changes/undo-store.ts';
import { CopyStore } from '../services/files/copies/copy-store.ts';
import { createTakeUpload } from '../services/files/inputs/browser-uploads.ts';
import { RecentFolders } from '../services/files/inputs/recent-folders.ts';
import { createResultDownload } from '../services/files/results-service.ts';
import { chooseWorkspacesFolder } from '../services/files/workspaces/workspaces-folder.ts';
import { Workspaces } from '../services/files/workspaces/workspaces.ts';
import { createAttachToTask } from '../services/jobs/attach/attach-to-task.ts';
import { createBulkOutput } from '../services/jobs/output/bulk-output.ts';
import { SandboxPolicy } from '../services/jobs/run/admit/sandbox-policy.ts';
import { LoadHistory } from '../services/load/load-history.ts';
import { StayAwake } from '../services/load/stay-awake.ts';
import { PeerLifecycle } from '../services/peer-lifecycle.ts';
import { MessageDeliveries } from '../services/queues/message-deliveries.ts';
import type { RunningPeer } from '../services/running-peer.ts';
import { createServices } from '../services/services.ts';
import { createHost } from '../services/swarm/host-service.ts';
import { ManagedMachine } from '../services/swarm/managed-machine.ts';
import { effectivePolicy, PolicyFile } from '../services/swarm/owner-policy.ts';
import { PairingRequests } from '../services/swarm/pairing-requests.ts';
import { SharingMonitor } from '../services/swarm/sharing-monitor.ts';
import { findSwarmHome, reserveFolders, restrictHomePermissions } from '../services/swarm/swarm-home.ts';
import { foundSwarm, openMembership, saveMembership } from '../swarm/membership-file.ts';
import { omitUndefined, type MachineContext, type SkeinOptions } from './consensus.ts';
import { describeLeftBehind } from './left-behind.ts';
import { openPeer } from './peer.ts';
import { createProgramInventory, createProgramRegistry } from './programs.ts';

export { openJsonLogger } from '../adapters/system/json-logger.ts';
export type { SkeinOptions } from './consensus.ts';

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

const nameCharsMax = 60;

const silent: Logger = { debug: () => undefined, info: () => undefined, warn: () => undefined, error: () => undefined };

/**
 * Opens a home and builds everything this machine needs, with or without a swarm. Throws a FailureError if the home or
 * disk is unusable.
 */
export async function createSkein(options: SkeinOptions): Promise<Skein> {
  const logger = options.logger ?? silent;
  const home = await findSwarmHome(options.home);
  const lock = unwrapResult(lockFile(join(home.root, 'state.lock')));
  try {
    await reserveFolders(home);
    await restrictHomePermissions(home);
    const identity = unwrapResult(await openIdentity(home.root));
    const policy = await PolicyFile.open(home.root, options.slots);
    const confinement = await SandboxPolicy.open(home.root, bubblewrap);
    const host = createHost({
      clock: systemClock,
      process: options.process ?? (() => ({ isReplaced: false, args: [] })),
      restart: () => options.startAgain?.(),
      checkInstalled: options.checkInstalled,
      recentLog: () => options.recentLog?.() ?? [],
      onSleep: (isAsleep) => life.reportSleep(isAsleep),
    });
    const signs = createOwnerActivityProbe(host.desktopSigns);
    const sharing = new SharingMonitor({
      policy,
      signs,
      clock: systemClock,
      isShared: () => life.current?.executor.isRunningForOthers ?? false,
      slotsHeld: () => life.current?.executor.suspendedSlots ?? 0,
    });
    const recentFolders = await RecentFolders.open(home.root, logger);
    const changes = new ChangeNotifier(systemClock);
    const reserve = unwrapResult(await openSpaceReserve(home.root, options.reserveBytes));
    const store = unwrapResult(
      await openContentStore(
        home.content,
        async (bytes, contentBytes) => {
          await kept.ensureSpaceFor(contentBytes);
          await disk.ensureSpaceFor(bytes);
        },
        flushFileSystem,
        identity.id,
        cloneFile,
      ),
    );
    const retention = new Retention({
      self: identity.id,
      home,
      store,
      replica: () => life.current?.replica ?? null,
      records: () => life.current?.submissions,
      knowsOwnJobs: () => life.current?.jobs.logs.knowsOwnJobs === true,
      clock: systemClock,
      logger,
    });
    const workspacesFolder = await chooseWorkspacesFolder(home.workspaces, store);
    if (/\s/.test(workspacesFolder))
      logger.warn('workspaces are in a path with a space, which breaks some Makefiles', { folder: workspacesFolder });
    const workspaces = new Workspaces(workspacesFolder, store, logger);
    await workspaces.open();
    const copies = new CopyStore({
      ...{ home, store, logger },
      availableBytes: () => kept.availableBytes,
      keepBytes: () => policy.current.keepBytes,
    });
    await copies.load();
    const undo = new UndoStore({
      ...{ home: home.root, store, clock: systemClock, logger },
      limitBytes: () => kept.limitBytes,
      makeRoom: (bytes) => {
        void kept.ensureSpaceFor(0);
        return disk.canKeep(bytes);
      },
    });
    const kept: BlobQuota = new BlobQuota({
      undo,
      copies,
      workspaces,
      folder: home.content,
      keepBytes: () => policy.current.keepBytes,
      store,
      reasons: () => retention.reasons(),
      space: () => reserve.space(),
      clock: systemClock,
      logger,
    });
    const disk: DiskMonitor = new DiskMonitor({
      reserve,
      clock: systemClock,
      logger,
      changed: () => changes.changed(),
      clean: async (bytes) => {
        const freed = await copies.makeRoom(bytes, (rest) => retention.freeSpace(rest));
        const cached = freed + (await workspaces.evict(bytes - freed));
        return cached + (await undo.evict(bytes - cached));
      },
      evictBlobs: (bytes) =>
        bytes > store.bytes ? Promise.resolve(0) : copies.makeRoom(bytes, (rest) => retention.evictBlobs(rest)),
      restart: (suspect) => life.restart(suspect),
    });
    const load = await LoadHistory.open({
      home: home.root,
      clock: systemClock,
      logger,
      usedMemory: usedMemoryBytes,
    });
    const cable = new SimulatedCable();
    const requests = new PairingRequests(
      () => changes.changed(),
      () => (life.current === null ? undefined : describeLeftBehind(life.current)),
    );
    const name = (options.name ?? (hostname().split('.')[0] || 'machine')).slice(0, nameCharsMax);
    const managed: ManagedMachine = new ManagedMachine({
      ...{ home: home.root, policy, clock: systemClock, logger },
      installation: options.installation ?? null,
      call: async (path, input, call) => {
        const procedure = createProcedureTable(services).get(path);
        return procedure?.call(unwrapResult(procedure.check(input)), call);
      },
    });
    await managed.load();
    const programs = createProgramRegistry(options.programs);
    const machine: MachineContext = {
      programs,
      inventory: createProgramInventory(programs, home.root, logger),
      managed,
      options,
      disk,
      store,
      logger,
      identity,
      policy,
      sharing,
      changes,
      name,
      undo,
      workspaces,
      runner: new ChildProcessRunner({ stateDir: home.root, logger }),
      confinement,
      load,
      stayAwake: new StayAwake({
        clock: systemClock,
        logger,
        isEnabled: () => policy.current.staysAwake,
        isOnBattery: () => signs.isOnBattery(),
        inhibit: inhibitIdleSleep,
      }),
      cable,
      copies,
      retention,
      keptLimitBytes: () => kept.limitBytes,
    };
    const currentName = (): string => life.name ?? name;
    const self = { identity, os: `${platform()} ${arch()}` };
    let inviter: Inviter | null = null;
    const life: PeerLifecycle = new PeerLifecycle({
      self: identity.id,
      name: options.name === undefined ? undefined : name,
      home,
      logger,
      clock: systemClock,
      changes,
      openMembership,
      saveMembership: (membership) => saveMembership(home.root, membership),
      foundMembership: (swarmName) =>
        foundSwarm(identity, { name: swarmName, founderName: currentName(), now: systemClock.wall() }),
      join: (link, signal, onWords) => joinWithLink(link, { ...self, name: currentName(), signal, onWords }),
      rememberAddresses: (addresses) => rememberAddresses(home.root, addresses, logger),
      open: (opening) => openPeer(machine, opening),
      // A node must start even if its disk is full.
      bindPermissions: (swarm, wasMember) =>
        policy
          .bindTo(swarm, wasMember)
          .catch((error: unknown) => logger.warn('could not save the sharing policy', { reason: String(error) })),
      onArchived: () => copies.load(),
      revoke: (membership, member, reason) =>
        membership.revoke(identity, { member, reason: english(reason), now: systemClock.wall() }),
      invite: async (opened, wish) => {
        inviter ??= createInviter({
          identity,
          membership: opened.peer.membership,
          ...omitUndefined({ listenHost: options.listenHost }),
          memberAddresses: () => addressesOf(opened.peer),
          confirm: (joiner, signal) => requests.confirm(joiner, signal),
          cable,
          logger,
        });
        const issued = await inviter.open(wish);
        return issued.ok ? ok(toInvitationView(issued.value)) : issued;
      },
      closeInvitations: async () => {
        const open = inviter;
        inviter = null;
        await open?.close();
      },
    });
    const nearby = new NearbyPairing({
      ...self,
      get name() {
        return currentName();
      },
      ...omitUndefined({ listenHost: options.listenHost }),
      membership: () => life.current?.membership ?? null,
      memberAddresses: () => (life.current === null ? [] : addressesOf(life.current)),
      confirm: (request, signal) => requests.confirm(request, signal),
      enter: (place) => life.enter(place),
      changed: () => changes.changed(),
      cable,
      logger,
    });
    const startedAt = systemClock.wall();
    const deliveries = new MessageDeliveries(machine.runner.guard, systemClock);
    const draining = new AbortController();
    const services = createServices({
      stopping: draining.signal,
      holder: life,
      membershipControl: life,
      invitations: {
        list: () => inviter?.list().map(toInvitationView) ?? [],
        withdraw: (id) => inviter?.withdraw(id) ?? false,
      },
      requests,
      neighbours: nearby,
      probe: {
        system: { os: platform(), executable: process.execPath },
        links: usableLinks,
        multicast: async () =>
          options.mdns === false || cable.isOut
            ? null
            : probeMulticast(identity.id, life.current?.membership.swarm ?? null),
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
      confinement,
      kept,
      guard: machine.runner.guard,
      deliveries,
      sockets: localSockets,
      startAgain: () => options.startAgain?.(),
      facts: () => {
        const { slots, paused } = effectivePolicy(policy.current, systemClock.wall());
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
        return { ...own, diskNotice, diskHalted, kept: kept.summary, managedBy: policy.current.managedBy };
      },
    });
    let endSleepWatch: (() => void) | null = null;
    return {
      services,
      bulkOutput: createBulkOutput(life),
      attachToTask: createAttachToTask(life, systemClock),
      serviceCalls: createServiceCalls(life),
      takeUpload: createTakeUpload(life),
      resultDownload: createResultDownload(life, systemClock),
      start: async () => {
        await sharing.refresh();
        await life.resume();
        disk.start();
        retention.start();
        kept.start();
        if (options.watchesSleep === true && hasLogind())
          endSleepWatch = watchSleep({
            beforeSleep: () => life.reportSleep(true),
            awake: () => void life.reportSleep(false),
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
        kept.stop();
        await nearby.stop();
        await life.stop();
        await policy.close();
        await load.save();
        await machine.inventory.stop();
        await machine.runner.stop();
        lock.release();
      },
    };
  } catch (error) {
    lock.release();
    throw error;
  }
}

const toInvitationView = ({ invitation, ...issued }: IssuedInvitation): Invitation => {
  const { expiresAt, role, addresses } = invitation;
  return { ...issued, expiresAt, role, addresses: [...addresses] };
};

/** Returns the multiaddrs of this machine and the other members, each ending in the peer id. */
const addressesOf = ({ network }: RunningPeer): readonly string[] => [
  ...network.addresses(),
  ...network.peers().flatMap((link) => link.addresses.map((address) => withId(address, link.id))),
];

const withId = (address: string, id: string): string => (address.includes('/p2p/') ? address : `${address}/p2p/${id}`);
