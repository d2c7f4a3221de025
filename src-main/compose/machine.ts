import { hostname } from 'node:os';
import { unwrapResult } from '../../shared/domain/failure.ts';
import type { Installation } from '../../shared/domain/installation.ts';
import { openJournal } from '../adapters/disk/segment-journal.ts';
import { openIdentity, type Identity } from '../adapters/libp2p/identity.ts';
import { SimulatedCable } from '../adapters/libp2p/simulated-cable.ts';
import { bubblewrap } from '../adapters/process/bubblewrap.ts';
import { ChildProcessRunner } from '../adapters/process/child-process-runner.ts';
import { usedMemoryBytes } from '../adapters/process/machine-memory.ts';
import { createOwnerActivityProbe } from '../adapters/process/owner-activity.ts';
import { inhibitIdleSleep } from '../adapters/process/sleep-inhibitor.ts';
import { systemLoginEnvironment } from '../adapters/process/login-environment.ts';
import type { LoginEnvironment } from '../ports/login-environment.ts';
import { systemClock } from '../adapters/system/system-clock.ts';
import { createProcedureTable } from '../api/procedure-table.ts';
import type { SkeinServices } from '../api/service-interfaces.ts';
import type { NodeTiming } from '../core/machine/timing.ts';
import type { Logger } from '../ports/logger.ts';
import type { WakeOnLan } from '../ports/wake-on-lan.ts';
import type { SwarmHome } from '../services/common/home-paths.ts';
import { ChangeNotifier } from '../services/common/live-view.ts';
import type { MachineViews } from '../services/files/view/machine-views.ts';
import { SandboxPolicy } from '../services/jobs/run/admit/sandbox-policy.ts';
import { LoadHistory } from '../services/load/load-history.ts';
import { StayAwake } from '../services/load/stay-awake.ts';
import { MailStore } from '../services/mail/mail-store.ts';
import type { PeerLifecycle } from '../services/peer-lifecycle.ts';
import type { ProgramInventory } from '../services/programs/program-inventory.ts';
import type { ProgramRegistry } from '../services/programs/program-registry.ts';
import type { Program } from '../services/programs/program.ts';
import { createHost, type HostOptions } from '../services/swarm/host-service.ts';
import { ManagedMachine } from '../services/swarm/managed-machine.ts';
import { PolicyFile } from '../services/swarm/owner-policy.ts';
import { SharingMonitor } from '../services/swarm/sharing-monitor.ts';
import { createMachineViews } from './machine-views.ts';
import { createProgramInventory, createProgramRegistry } from './programs.ts';
import { openStorage, type Storage } from './storage.ts';

export interface SkeinOptions {
  /** State directory; created when missing. One process at a time. */
  readonly home: string;
  /** The machine's name; defaults to its host name. */
  readonly name?: string;
  /** In addition to the built-in ones. */
  readonly programs?: readonly Program[];
  /** The address to listen on for other machines; defaults to all addresses. */
  readonly listenHost?: string;
  readonly port?: number;
  readonly mdns?: boolean;
  readonly sessionTtlMs?: number;
  /** The number of concurrent tasks; overrides the policy file. */
  readonly slots?: number;
  readonly timing?: Partial<NodeTiming>;
  readonly logger?: Logger;
  /** The path of the CLI executable, which can register this node to start at login. */
  readonly commandLine?: string;
  /** The folder in which a built package has its micromamba. */
  readonly micromambaFolder?: string;
  /** Whether to ask systemd-logind for notice before this machine sleeps. */
  readonly watchesSleep?: boolean;
  /** Whether tasks may run in views; by default unless `SKEIN_VIEW` is `off`. */
  readonly hasViews?: boolean;
  /** Whether to examine the installed programs, and start the spawn helper, before any job needs them. */
  readonly preparesForTasks?: boolean;
  /** Stops this node and restarts it from its home. Only set by hosts that run a node for users. */
  readonly startAgain?: () => void;
  readonly installation?: Installation;
  readonly checkInstalled?: HostOptions['checkInstalled'];
  readonly recentLog?: HostOptions['recentLog'];
  /** Describes the process that hosts this node. */
  readonly process?: HostOptions['process'];
  /** How to wake sleeping machines; defaults to a broadcast on their network. */
  readonly wakeSignal?: WakeOnLan;
  /** Space reserved for recovering from a full disk, in bytes. Defaults to 64 MiB, or less on a small disk; 0 for none. */
  readonly reserveBytes?: number;
}

/** The components of this machine that are independent of its swarm membership. */
export interface MachineContext extends Storage {
  readonly loginEnvironment: LoginEnvironment;
  readonly programs: ProgramRegistry;
  readonly inventory: ProgramInventory;
  readonly managed: ManagedMachine;
  readonly options: SkeinOptions;
  readonly logger: Logger;
  readonly identity: Identity;
  readonly policy: PolicyFile;
  readonly sharing: SharingMonitor;
  readonly changes: ChangeNotifier;
  readonly name: string;
  readonly runner: ChildProcessRunner;
  readonly sandboxPolicy: SandboxPolicy;
  readonly machineViews: MachineViews;
  /** Resolves when the machine may sleep. */
  readonly reportSleep: (isAsleep: boolean) => Promise<void>;
  readonly load: LoadHistory;
  readonly mailStore: MailStore;
  readonly stayAwake: StayAwake;
  readonly cable: SimulatedCable;
  readonly home: SwarmHome;
  readonly host: ReturnType<typeof createHost>;
}

const nameCharsMax = 60;

const silent: Logger = { debug: () => undefined, info: () => undefined, warn: () => undefined, error: () => undefined };

/** `lifecycle` and `services` are built on the machine, so they are only asked for once it runs. */
export async function openMachine(
  options: SkeinOptions,
  home: SwarmHome,
  lifecycle: () => PeerLifecycle,
  services: () => SkeinServices,
): Promise<MachineContext> {
  const logger = options.logger ?? silent;
  const identity = unwrapResult(await openIdentity(home.root));
  const policy = await PolicyFile.open(home.root, options.slots);
  const sandboxPolicy = await SandboxPolicy.open(home.root, bubblewrap, {
    self: identity.id,
    policy: () => policy.current,
  });
  const changes = new ChangeNotifier(systemClock);
  const machineViews = await createMachineViews(home.root, options.hasViews, (flaw) => {
    if (flaw !== null) logger.info('this machine cannot fetch files on demand', { reason: flaw.reason });
    void lifecycle().current?.attributePublisher.publish();
    changes.changed();
  });
  const reportSleep = async (isAsleep: boolean): Promise<void> => {
    await Promise.all([lifecycle().reportSleep(isAsleep), machineViews.reportSleep(isAsleep)]);
  };
  const host = createHost({
    clock: systemClock,
    process: options.process ?? (() => ({ isReplaced: false, args: [] })),
    restart: () => options.startAgain?.(),
    checkInstalled: options.checkInstalled,
    recentLog: () => options.recentLog?.() ?? [],
    onSleep: reportSleep,
  });
  const signs = createOwnerActivityProbe(host.desktopSigns);
  const sharing = new SharingMonitor({
    policy,
    signs,
    clock: systemClock,
    isShared: () => lifecycle().current?.executor.isRunningForOthers ?? false,
    slotsHeld: () => lifecycle().current?.executor.suspendedSlots ?? 0,
  });
  const { reserveBytes } = options;
  const storage = await openStorage({ home, identity, policy, changes, logger, reserveBytes, lifecycle });
  const load = await LoadHistory.open({
    home: home.root,
    clock: systemClock,
    logger,
    usedMemory: usedMemoryBytes,
  });
  const managed: ManagedMachine = new ManagedMachine({
    home: home.root,
    policy,
    clock: systemClock,
    logger,
    installation: options.installation ?? null,
    call: async (path, input, call) => {
      const procedure = createProcedureTable(services()).get(path);
      return procedure?.call(unwrapResult(procedure.check(input)), call);
    },
  });
  await managed.load();
  const programs = createProgramRegistry(options.programs);
  return {
    loginEnvironment: systemLoginEnvironment(systemClock),
    ...storage,
    options,
    home,
    logger,
    identity,
    policy,
    sandboxPolicy,
    machineViews,
    reportSleep,
    host,
    sharing,
    changes,
    load,
    mailStore: new MailStore({
      open: () => openJournal(home.mail, { freeSpace: () => storage.disk.freeSpace() }),
      clock: systemClock,
      logger,
      changed: () => changes.changed(),
    }),
    managed,
    programs,
    name: (options.name ?? (hostname().split('.')[0] || 'machine')).slice(0, nameCharsMax),
    inventory: createProgramInventory(programs, home.root, logger),
    runner: new ChildProcessRunner({ stateDir: home.root, logger }),
    stayAwake: new StayAwake({
      clock: systemClock,
      logger,
      isEnabled: () => policy.current.staysAwake,
      isOnBattery: () => signs.isOnBattery(),
      inhibit: inhibitIdleSleep,
    }),
    cable: new SimulatedCable(),
  };
}
