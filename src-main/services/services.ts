import type { SkeinServices } from '../api/services.ts';
import type { LocalSockets } from '../ports/local-sockets.ts';
import type { Clock } from '../ports/clock.ts';
import type { LoginSwitch } from '../ports/login-switch.ts';
import type { NetworkProbe } from '../ports/network-probe.ts';
import type { ProgramGuard } from '../ports/process-runner.ts';
import type { Deliveries } from './queues/deliveries.ts';
import { createQueuesService } from './queues/queues-service.ts';
import { createJobFilesService } from './job-files/job-files-service.ts';
import { createPlansService } from './plans/plans-service.ts';
import { createMailService } from './mail/mail-service.ts';
import { createServicesService } from './calls/services-service.ts';
import { createSendingService } from './sending/sending-service.ts';
import { createKvService } from './values/kv-service.ts';
import type { Changes } from './common/live-view.ts';
import { createConsensusService } from './consensus/consensus-service.ts';
import { createDiskService } from './disk/disk-service.ts';
import type { KeptSpace } from './disk/kept-space.ts';
import { createFilesService } from './files/files-service.ts';
import { createLocksService } from './locks/locks-service.ts';
import type { SelfFacts } from './swarm/overview-view.ts';
import type { PairingRequests } from './swarm/pairing-requests.ts';
import { createPeersService, createPolicyService } from './swarm/peers-service.ts';
import type { Lending } from './swarm/lending.ts';
import type { PolicyFile } from './swarm/policy.ts';
import type { RecentFolders } from './files/recent-folders.ts';
import type { PeerHolder } from './common/peer-holder.ts';
import type { RunningPeer } from './running-peer.ts';
import { createSwarmService, type IssuedInvitations, type Neighbours, type SwarmDoor } from './swarm/swarm-service.ts';
import { createStartupService } from './swarm/startup-service.ts';
import { createOutagesService } from './outages/outages-service.ts';
import { createTableService } from './table/table-service.ts';
import { createTopicsService } from './topics/topics-service.ts';
import { createResultsService } from './files/results-service.ts';
import { createSandboxService, type Confinement } from './jobs/run/confinement.ts';
import { createTasksService } from './jobs/tasks-service.ts';

export interface ServicesOptions {
  readonly holder: PeerHolder<RunningPeer>;
  readonly door: SwarmDoor;
  readonly invitations: IssuedInvitations;
  readonly requests: PairingRequests;
  readonly neighbours: Neighbours;
  readonly probe: NetworkProbe;
  readonly login: LoginSwitch | null;
  readonly host: SkeinServices['host'];
  readonly policy: PolicyFile;
  readonly lending: Lending;
  readonly clock: Clock;
  readonly changes: Changes;
  readonly recentFolders: RecentFolders;
  readonly kept: KeptSpace;
  readonly confinement: Confinement;
  readonly facts: () => SelfFacts;
  readonly guard: ProgramGuard;
  readonly deliveries: Deliveries;
  readonly sockets: LocalSockets;
  readonly startAgain: () => void;
}

/** One method per procedure of the contract. */
export function createServices(options: ServicesOptions): SkeinServices {
  const { holder, changes } = options;
  const kv = createKvService(holder);
  const tasks = createTasksService(holder, changes, options.recentFolders, options.clock);
  return {
    swarm: createSwarmService(options),
    peers: createPeersService(holder, changes),
    outages: createOutagesService(holder, changes),
    policy: createPolicyService(options),
    startup: createStartupService(options.login),
    host: options.host,
    tasks,
    plans: createPlansService(holder, changes, { clock: options.clock, preview: tasks.preview }),
    jobFiles: createJobFilesService(holder, kv),
    locks: createLocksService(holder, changes, options.guard),
    consensus: createConsensusService(holder, changes),
    files: createFilesService(options.recentFolders, holder),
    results: createResultsService(holder, options.clock),
    disk: createDiskService(options.kept, changes),
    sandbox: createSandboxService(options.confinement),
    kv,
    queues: createQueuesService(holder, changes, options.deliveries),
    topics: createTopicsService(holder, changes),
    table: createTableService(holder),
    services: createServicesService(holder, changes, options.sockets),
    mail: createMailService(holder, changes),
    sending: createSendingService(holder, changes),
  };
}
