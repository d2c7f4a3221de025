import type { Invitation } from '../shared/contract/swarm.ts';
import { ok, valueOf } from '../shared/domain/failure.ts';
import { arch, freemem, hostname, platform, totalmem } from 'node:os';
import { join } from 'node:path';
import { openContentStore } from './adapters/disk/file-content-store.ts';
import { lockFile } from './adapters/disk/process-lock.ts';
import { openSpaceReserve } from './adapters/disk/space-reserve.ts';
import { rememberAddresses } from './adapters/libp2p/address-book.ts';
import { openIdentity } from './adapters/libp2p/identity.ts';
import { createInviter, type IssuedInvitation, type Inviter } from './adapters/libp2p/inviter.ts';
import { joinWithLink } from './adapters/libp2p/join.ts';
import { usableLinks } from './adapters/libp2p/local-addresses.ts';
import { probeMulticast } from './adapters/libp2p/multicast-probe.ts';
import { NetworkCable } from './adapters/libp2p/network-cable.ts';
import { Nearby } from './adapters/libp2p/nearby.ts';
import { bubblewrap } from './adapters/process/bubblewrap.ts';
import { flushFileSystem } from './adapters/process/flush-file-system.ts';
import { loginSwitch } from './adapters/process/login-switch.ts';
import { hasLogind } from './adapters/process/logind-signals.ts';
import { ownerSigns } from './adapters/process/owner-signs.ts';
import { ChildProcessRunner } from './adapters/process/child-process-runner.ts';
import { inhibitIdleSleep } from './adapters/process/sleep-inhibitor.ts';
import { watchSleep } from './adapters/process/sleep-watch.ts';
import { localSockets } from './adapters/system/local-sockets.ts';
import { systemClock } from './adapters/system/system-clock.ts';
import type { BulkOutput, ResultDownload, ServiceCalls, SkeinServices, TakeUpload } from './api/services.ts';
import type { Logger } from './ports/logger.ts';
import { createServiceCalls } from './services/calls/service-calls.ts';
import { DiskCare } from './services/disk/disk-care.ts';
import { Changes } from './services/common/live-view.ts';
import type { RunningPeer } from './services/running-peer.ts';
import { PairingRequests } from './services/swarm/pairing-requests.ts';
import { PeerLife } from './services/peer-life.ts';
import { createHost } from './services/swarm/host-service.ts';
import { Lending } from './services/swarm/lending.ts';
import { inForce, PolicyFile } from './services/swarm/policy.ts';
import { RecentFolders } from './services/files/recent-folders.ts';
import { KeptSpace } from './services/disk/kept-space.ts';
import { Retention } from './services/disk/retention.ts';
import { Confinement } from './services/jobs/run/confinement.ts';
import { LoadHistory } from './services/load/load-history.ts';
import { StayAwake } from './services/load/stay-awake.ts';
import { createBulkOutput } from './services/jobs/output/bulk-output.ts';
import { createResultDownload } from './services/files/results-service.ts';
import { createTakeUpload } from './services/files/uploads.ts';
import { Deliveries } from './services/queues/deliveries.ts';
import { createServices } from './services/services.ts';
import { makePrivate, swarmHome } from './services/swarm/swarm-home.ts';
import { foundSwarm, openMembership, saveMembership } from './swarm/swarm-file.ts';
import { version } from './services/common/version.ts';
import { given, type Machine, type SkeinOptions } from './compose-base.ts';
import { openPeer } from './compose-peer.ts';

export { openJsonLogger } from './adapters/system/json-logger.ts';
export type { SkeinOptions } from './compose-base.ts';

export interface Skein {
  readonly services: SkeinServices;
  readonly bulkOutput: BulkOutput;
  readonly serviceCalls: ServiceCalls;
  readonly takeUpload: TakeUpload;
  readonly resultDownload: ResultDownload;
  /** Starts the peer if the home belongs to a swarm. Throws a FailureError that names what is in the way. */
  start(): Promise<void>;
  /** Call before disconnecting clients to stop: gives queue messages in progress a moment to finish. */
  drain(): Promise<void>;
  /** Ends running attempts, closes the session, then everything else. */
  stop(): Promise<void>;
}

const nameCharsMax = 60;

const silent: Logger = { debug: () => undefined, info: () => undefined, warn: () => undefined, error: () => undefined };

/** Opens a home and builds everything this machine needs in or out of a swarm. Throws a FailureError of home or disk. */
export async function createSkein(options: SkeinOptions): Promise<Skein> {
  const logger = options.logger ?? silent;
  const home = swarmHome(options.home);
  const lock = valueOf(lockFile(join(home.root, 'state.lock')));
  try {
    await makePrivate(home);
    const identity = valueOf(await openIdentity(home.root));
    const policy = await PolicyFile.open(home.root, options.slots);
    const confinement = await Confinement.open(home.root, bubblewrap);
    const host = createHost({
      clock: systemClock,
      process: options.process ?? (() => ({ isReplaced: false, args: [] })),
      onSleep: (isAsleep) => life.noteSleep(isAsleep),
    });
    const signs = ownerSigns(host.desktopSigns);
    const lending = new Lending({
      policy,
      signs,
      clock: systemClock,
      isLent: () => life.current?.executor.isLent ?? false,
      slotsHeld: () => life.current?.executor.slotsHeld ?? 0,
    });
    const recentFolders = await RecentFolders.open(home.root, logger);
    const changes = new Changes(systemClock);
    const reserve = valueOf(await openSpaceReserve(home.root, options.reserveBytes));
    const store = valueOf(
      await openContentStore(
        home.content,
        async (bytes, contentBytes) => {
          await kept.roomFor(contentBytes);
          await disk.roomFor(bytes);
        },
        flushFileSystem,
        identity.id,
      ),
    );
    const retention = new Retention({
      self: identity.id,
      home,
      store,
      replica: () => life.current?.replica ?? null,
      knowsOwnJobs: () => life.current?.jobs.logs.knowsOwnJobs === true,
      clock: systemClock,
      logger,
    });
    const kept: KeptSpace = new KeptSpace({
      folder: home.content,
      keepBytes: () => policy.current.keepBytes,
      store,
      reasons: () => retention.reasons(),
      space: () => reserve.space(),
      clock: systemClock,
      logger,
    });
    const disk: DiskCare = new DiskCare({
      reserve,
      clock: systemClock,
      logger,
      changed: () => changes.changed(),
      clean: (bytes) => retention.makeRoom(bytes),
      dropContents: (bytes) => retention.dropContents(bytes),
      restart: (suspect) => life.restart(suspect),
    });
    const load = await LoadHistory.open({
      path: join(home.root, 'load.json'),
      clock: systemClock,
      logger,
      usedMemory: () => totalmem() - freemem(),
    });
    const cable = new NetworkCable();
    const requests = new PairingRequests(() => changes.changed());
    const name = (options.name ?? (hostname().split('.')[0] || 'machine')).slice(0, nameCharsMax);
    const machine: Machine = {
      options,
      disk,
      store,
      logger,
      identity,
      policy,
      lending,
      changes,
      name,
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
      keptLimitBytes: () => kept.limitBytes,
    };
    const self = { identity, name, os: `${platform()} ${arch()}` };
    let inviter: Inviter | null = null;
    const life: PeerLife = new PeerLife({
      self: identity.id,
      home,
      logger,
      clock: systemClock,
      changes,
      openMembership,
      saveMembership: (membership) => saveMembership(home.root, membership),
      foundMembership: (swarmName) =>
        foundSwarm(identity, { name: swarmName, founderName: name, now: systemClock.wall() }),
      join: (link, signal, onWords) => joinWithLink(link, { ...self, signal, onWords }),
      rememberAddresses: (addresses) => rememberAddresses(home.root, addresses),
      open: (opening) => openPeer(machine, opening),
      revoke: (membership, member, reason) => membership.revoke(identity, { member, reason, now: systemClock.wall() }),
      invite: async (opened, wish) => {
        inviter ??= createInviter({
          identity,
          membership: opened.peer.membership,
          ...given({ listenHost: options.listenHost }),
          memberAddresses: () => addressesOf(opened.peer),
          confirm: (joiner, signal) => requests.confirm(joiner, signal),
          cable,
          logger,
        });
        const issued = await inviter.open(wish);
        return issued.ok ? ok(shown(issued.value)) : issued;
      },
      closeInvitations: async () => {
        const open = inviter;
        inviter = null;
        await open?.close();
      },
    });
    const nearby = new Nearby({
      ...self,
      ...given({ listenHost: options.listenHost }),
      membership: () => life.current?.membership ?? null,
      memberAddresses: () => (life.current === null ? [] : addressesOf(life.current)),
      confirm: (request, signal) => requests.confirm(request, signal),
      enter: (place) => life.enter(place),
      changed: () => changes.changed(),
      cable,
      logger,
    });
    const startedAt = systemClock.wall();
    const deliveries = new Deliveries(machine.runner.guard, systemClock);
    const services = createServices({
      holder: life,
      door: life,
      invitations: {
        list: () => inviter?.list().map(shown) ?? [],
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
      login: options.commandLine === undefined ? null : loginSwitch(options.home, options.commandLine),
      host: host.service,
      policy,
      lending,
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
        const { slots, paused } = inForce(policy.current, systemClock.wall());
        const diskNotice = (votes: boolean): string => disk.notice(votes);
        const diskHalted = (): boolean => disk.halts;
        const { isDecided: decided } = policy;
        const own = { version, home: home.root, name, startedAt, slots, paused, decided, rest: lending.rest };
        return { ...own, diskNotice, diskHalted, kept: kept.shown };
      },
    });
    let endSleepWatch: (() => void) | null = null;
    return {
      services,
      bulkOutput: createBulkOutput(life),
      serviceCalls: createServiceCalls(life),
      takeUpload: createTakeUpload(life),
      resultDownload: createResultDownload(life, systemClock),
      start: async () => {
        await lending.look();
        await life.resume();
        disk.start();
        retention.start();
        kept.start();
        if (options.watchesSleep === true && hasLogind())
          endSleepWatch = watchSleep({
            beforeSleep: () => life.noteSleep(true),
            awake: () => void life.noteSleep(false),
            failed: (reason) =>
              logger.warn('the swarm may not hear in time that this machine sleeps', { reason: String(reason) }),
          });
        if (options.mdns === false) return;
        const listening = await nearby.start();
        if (listening.ok) nearby.discover();
        else logger.warn('machines nearby cannot be seen', { ...listening.failure });
      },
      drain: () => deliveries.drain(),
      stop: async () => {
        endSleepWatch?.();
        machine.stayAwake.stop();
        lending.stop();
        changes.stop();
        disk.stop();
        retention.stop();
        kept.stop();
        await nearby.stop();
        await life.stop();
        await load.keep();
        await machine.runner.stop();
        lock.release();
      },
    };
  } catch (error) {
    lock.release();
    throw error;
  }
}

const shown = ({ invitation, ...issued }: IssuedInvitation): Invitation => {
  const { expiresAt, role, addresses } = invitation;
  return { ...issued, expiresAt, role, addresses: [...addresses] };
};

/** Where this machine and the other members can be reached, ids at the end. */
const addressesOf = ({ network }: RunningPeer): readonly string[] => [
  ...network.addresses(),
  ...network.peers().flatMap((link) => link.addresses.map((address) => withId(address, link.id))),
];

const withId = (address: string, id: string): string => (address.includes('/p2p/') ? address : `${address}/p2p/${id}`);
