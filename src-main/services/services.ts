import type { SkeinServices } from '../api/service-interfaces.ts';
import type { Locales } from '../ports/locales.ts';
import type { LocalSockets } from '../ports/local-sockets.ts';
import type { Clock } from '../ports/clock.ts';
import type { AutostartSetting } from '../ports/autostart.ts';
import type { NetworkProbe } from '../ports/network-probe.ts';
import type { ProcessGuard } from '../ports/process-runner.ts';
import { withAwaitedJobs } from './jobs/awaited-jobs.ts';
import type { MessageDeliveries } from './queues/message-deliveries.ts';
import { createQueuesService } from './queues/queues-service.ts';
import { createJobFilesService } from './job-files/job-files-service.ts';
import { createPlansService } from './plans/plans-service.ts';
import { setCopiedMailAside } from './mail/copied-mail.ts';
import { createMailService } from './mail/mail-service.ts';
import { remainingMailNotice } from './mail/mail-notice.ts';
import type { MailStore } from './mail/mail-store.ts';
import { createServicesService } from './calls/services-service.ts';
import { createSendingService } from './sending/sending-service.ts';
import { createKvService } from './kv/kv-service.ts';
import type { ChangeNotifier } from './common/live-view.ts';
import { createConsensusService } from './consensus/consensus-service.ts';
import { createDiskService } from './disk/disk-service.ts';
import type { BlobQuota } from './disk/blob-quota.ts';
import { createFilesService } from './files/files-service.ts';
import { createLocksService } from './locks/locks-service.ts';
import type { LocalNodeInfo } from './swarm/overview-view.ts';
import type { PairingRequests } from './swarm/pairing-requests.ts';
import { createPeersService, createPolicyService } from './swarm/peers-service.ts';
import type { SharingMonitor } from './swarm/sharing-monitor.ts';
import type { PolicyFile } from './swarm/owner-policy.ts';
import type { RecentFolders } from './files/inputs/recent-folders.ts';
import { requirePeer, type PeerHolder } from './common/peer-holder.ts';
import type { RunningPeer } from './running-peer.ts';
import {
  createSwarmService,
  type IssuedInvitations,
  type Neighbours,
  type MembershipControl,
} from './swarm/swarm-service.ts';
import { createStartupService } from './swarm/startup-service.ts';
import { createDrillsService } from './drills/drills-service.ts';
import { createDhtService } from './dht/dht-service.ts';
import { machineState, swarmFacts } from './jobs/views/machine-facts.ts';
import { createTopicsService } from './topics/topics-service.ts';
import { createResultsService } from './files/results-service.ts';
import type { ChangesWithoutSwarm } from './files/results/changes-without-swarm.ts';
import type { MachineViews } from './files/view/machine-views.ts';
import { createSandboxService, type SandboxPolicy } from './jobs/run/admit/sandbox-policy.ts';
import { withAnswers } from './jobs/open-questions.ts';
import { createTasksService } from './jobs/tasks-service.ts';
import type { FileManager } from '../ports/file-manager.ts';
import type { Logger } from '../ports/logger.ts';
import type { ManagedMachine } from './swarm/managed-machine.ts';
import { createManagementService } from './swarm/management-service.ts';
import { createStartOver } from './swarm/start-over.ts';
import { createSummaryWatch } from './swarm/summary-view.ts';
import { createBarriers } from './kv/barriers.ts';
import { resolveMember } from './common/name-resolution.ts';
import { withCallerSurroundings } from './jobs/caller-surroundings.ts';
import { Answers } from './jobs/submit/questions/answers.ts';
import type { LoginEnvironment } from '../ports/login-environment.ts';
import { withFencedWrites } from './locks/fenced-writes.ts';

export interface ServicesOptions {
  readonly holder: PeerHolder<RunningPeer>;
  readonly membershipControl: MembershipControl;
  readonly invitations: IssuedInvitations;
  readonly requests: PairingRequests;
  readonly neighbours: Neighbours;
  readonly probe: NetworkProbe;
  readonly fileManager: FileManager | null;
  readonly login: AutostartSetting | null;
  readonly host: Omit<SkeinServices['host'], 'watch'>;
  readonly managed: ManagedMachine;
  readonly logger: Logger;
  readonly loginEnvironment: LoginEnvironment;
  readonly locales: Locales;
  readonly policy: PolicyFile;
  readonly sharing: SharingMonitor;
  readonly clock: Clock;
  readonly changes: ChangeNotifier;
  readonly recentFolders: RecentFolders;
  readonly changesWithoutSwarm: ChangesWithoutSwarm;
  readonly kept: BlobQuota;
  readonly mailStore: MailStore;
  readonly sandboxPolicy: SandboxPolicy;
  readonly machineViews: MachineViews;
  readonly facts: () => LocalNodeInfo;
  readonly guard: ProcessGuard;
  readonly deliveries: MessageDeliveries;
  /** Aborts before a stopping node disconnects its clients. */
  readonly stopping: AbortSignal;
  readonly sockets: LocalSockets;
  readonly startAgain: () => void;
}

/** Creates the node's API services, with one method per procedure of the contract. */
export function createServices(options: ServicesOptions): SkeinServices {
  const { holder, changes } = options;
  const kv = createKvService(holder, changes);
  const jobFiles = createJobFilesService(holder, kv, options.facts().home);
  const { declineJob, ...policy } = createPolicyService(options);
  const jobs = createTasksService(holder, changes, options.recentFolders, options.clock, declineJob);
  const { tasks, plans } = withCallerSurroundings(
    {
      tasks: jobs,
      plans: createPlansService(holder, changes, {
        clock: options.clock,
        login: options.login,
        preview: jobs.preview,
        withAnswers: (submission) => withAnswers(requirePeer(holder), submission),
      }),
    },
    {
      login: options.loginEnvironment,
      locales: options.locales,
      answersFor: (submission) => Answers.for(requirePeer(holder), submission),
      remembered: () => requirePeer(holder).answers,
      isOnlyHere: ({ on }) => {
        const { membership, self } = requirePeer(holder);
        const members = [on ?? []].flat().map((name) => resolveMember(membership, name));
        return members.length > 0 && members.every((member) => member.ok && member.value === self);
      },
    },
  );
  const awaited = withAwaitedJobs({ host: options.host, tasks });
  const services = {
    swarm: {
      ...createSwarmService({
        ...options,
        mailNotice: () => remainingMailNotice(options.mailStore.state),
        setMailAside: () => setCopiedMailAside(options.mailStore, options.facts().home, options.clock.wall()),
      }),
      startOver: createStartOver(options, { kv, plans, jobFiles }),
    },
    management: createManagementService(options),
    peers: createPeersService(holder, changes),
    outages: createDrillsService(holder, changes),
    policy,
    startup: createStartupService(options.login),
    tasks: awaited.tasks,
    plans,
    jobFiles,
    locks: { ...createLocksService(holder, changes, options.guard), barrier: createBarriers({ ...options, kv }) },
    consensus: createConsensusService(holder, changes),
    files: createFilesService(options.recentFolders, holder, changes),
    results: createResultsService(holder, options.clock, options.fileManager, options.changesWithoutSwarm),
    disk: createDiskService(options.kept, changes),
    sandbox: createSandboxService(options.sandboxPolicy, (to, signal) =>
      requirePeer(holder).downloadProgram({ program: 'pasta', packageName: 'passt', to }, signal),
    ),
    kv,
    queues: createQueuesService(holder, changes, options.deliveries),
    topics: createTopicsService(holder, changes),
    table: createDhtService(holder, changes),
    services: createServicesService(holder, changes, options.sockets, (node) => {
      const peer = holder.current;
      return peer === null ? 'unreachable' : machineState(peer, node, swarmFacts(peer)).presence;
    }),
    mail: createMailService(holder, changes, options.mailStore),
    sending: createSendingService(holder, changes),
  };
  const watch = createSummaryWatch({
    ...services,
    holder,
    changes,
    clock: options.clock,
    wasAwaited: awaited.wasAwaited,
  });
  return withFencedWrites({ ...services, host: { ...awaited.host, watch } }, holder);
}
