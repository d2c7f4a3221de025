import type { Finding } from '../../../shared/contract/diagnosis.ts';
import type { Failure } from '../../../shared/domain/failure.ts';
import { joined, phrase, type Text, type Unrendered } from '../../../shared/language/message.ts';
import { msg } from '../../../shared/language/msg.ts';
import type { MulticastProbeResult, NetworkLink, NetworkProbe } from '../../ports/network-probe.ts';
import type { CloneReport } from './clone-detector.ts';
import { firewallRules, tcpPorts } from './firewall-rules.ts';

/** What the doctor observed about a machine and its network. */
export interface DoctorObservations {
  readonly removal?: Failure | null | undefined;
  readonly clones?: readonly CloneReport[] | undefined;
  readonly links: readonly NetworkLink[];
  /** Null if mDNS discovery is turned off. */
  readonly multicast: MulticastProbeResult | null;
  /** The TCP port for member connections; null while the machine is in no swarm. */
  readonly port: number | null;
  readonly system: NetworkProbe['system'];
  /** Members whose traffic is relayed through another member. */
  readonly relayed: readonly { readonly name: string; readonly via: string }[];
  /** The results of other members' attempts to connect to this machine. */
  readonly reached: readonly { readonly name: string; readonly arrives: boolean | null; readonly aheadMs: number }[];
  /** Null while the machine is in no swarm. */
  readonly swarm: {
    readonly name: string;
    /** Names of members that are not connected. */
    readonly away: readonly string[];
    readonly members: number;
    /** A sentence on which features are held back by machines on an older version; usually empty. */
    readonly versions: Text;
  } | null;
  /** Nearby machines that could join this machine's swarm, or admit this machine to theirs. */
  readonly nearby: readonly { readonly name: string; readonly swarm: string | null }[];
}

/** Clock skew only affects the dates shown for files and in lists. */
const clockSkewMsMax = 60_000;

/** Typical names of VPN network interfaces. */
const vpnNames =
  /^(tun|tap|wg|ppp|ipsec|utun|tailscale|zt|nordlynx|proton|mullvad|cscotun|gpd)\d*|vpn|wireguard|tailscale|zerotier/i;

const urgency: Readonly<Record<Unrendered<Finding>['state'], number>> = { bad: 0, notice: 1, good: 2 };

/**
 * Turns observations into findings for the user, each with its next step: problems first, then notices, then what
 * works.
 */
export const deriveFindings = (observations: DoctorObservations): readonly Unrendered<Finding>[] =>
  runChecks(observations).toSorted((left, right) => urgency[left.state] - urgency[right.state]);

const runChecks = (observations: DoctorObservations): readonly Unrendered<Finding>[] => [
  // The window offers a new key beside a finding about this machine's identity.
  ...(observations.clones ?? []).map(({ problem, remedy, mayBeThisMachine }) =>
    finding(mayBeThisMachine ? 'identity' : 'swarm', 'bad', problem, remedy),
  ),
  ...checkInterfaces(observations),
  ...(observations.links.length === 0 ? [] : checkMulticast(observations)),
  ...checkRelays(observations),
  ...observations.reached.flatMap(checkClockSkew),
  ...checkSwarm(observations),
  ...checkReachability(observations),
];

const finding = (
  about: Unrendered<Finding>['about'],
  state: Unrendered<Finding>['state'],
  text: Text,
  next: Text = '',
): Unrendered<Finding> => ({
  about,
  state,
  text,
  next,
});

function checkInterfaces({ links, port }: DoctorObservations): readonly Unrendered<Finding>[] {
  const vpns = links.filter(({ name }) => vpnNames.test(name));
  const plain = links.filter((link) => !vpns.includes(link) && link.isVirtual !== true);
  if (plain.length + vpns.length === 0)
    return [finding('network', 'bad', msg('doctor.noNetwork'), msg('doctor.connectToNetwork'))];
  const found = plain.map(({ name, address }) => `${name} ${address}`).join(', ');
  return [
    ...(plain.length === 0 ? [] : [finding('network', 'good', msg('doctor.connected', { addresses: found }))]),
    ...(port === null ? [] : [finding('network', 'good', msg('doctor.listening', { port }))]),
    ...vpns.map(({ name }) => finding('network', 'notice', msg('doctor.vpnOn', { name }), msg('doctor.allowLanInVpn'))),
  ];
}

function checkMulticast({ multicast, system, clones = [] }: DoctorObservations): readonly Unrendered<Finding>[] {
  if (multicast === null)
    return [finding('discovery', 'notice', msg('doctor.discoveryOff'), msg('doctor.enableDiscovery'))];
  const copy =
    multicast.copyAt === null || clones.length > 0
      ? []
      : [
          finding(
            'identity',
            'bad',
            msg('doctor.duplicateKey', { address: multicast.copyAt }),
            msg('doctor.createNewKey'),
          ),
        ];
  const allow = msg(system.os === 'darwin' ? 'doctor.allowLocalNetwork' : 'doctor.allowMdns');
  if (!multicast.receivesOwnQuery) return [...copy, finding('discovery', 'bad', msg('doctor.multicastBlocked'), allow)];
  if (multicast.others === 0)
    return [...copy, finding('discovery', 'notice', msg('doctor.nobodyAnswers'), msg('doctor.useMainNetwork'))];
  return [...copy, finding('discovery', 'good', msg('doctor.discoveryWorks', { others: multicast.others }))];
}

/** A machine cannot test its own firewall, so this relies on other members' reports. */
function checkReachability({ reached, links, port, system }: DoctorObservations): readonly Unrendered<Finding>[] {
  const namesOf = (arrives: boolean): string[] =>
    reached.filter((one) => one.arrives === arrives).map(({ name }) => name);
  const arriving = namesOf(true);
  const blocked = namesOf(false);
  const good = arriving.map((name) => finding('reach', 'good', msg('doctor.reachableFrom', { name })));
  const ports = tcpPorts(port).join(', ');
  const withRules = (state: Unrendered<Finding>['state'], text: Text, next: Text): Unrendered<Finding> => ({
    ...finding('reach', state, text, next),
    rules: firewallRules(port, system),
  });
  const open = msg('doctor.openPorts', { ports });
  if (blocked.length > 0) {
    const next = arriving.length === 0 ? open : msg('doctor.routerMayIsolate', { ports });
    return [...good, withRules('bad', msg('doctor.unreachableFrom', { machines: blocked.join(', ') }), next)];
  }
  if (arriving.length > 0 || links.length === 0) return good;
  return [withRules('notice', msg('doctor.reachabilityUnconfirmed'), open)];
}

const checkRelays = ({ relayed }: DoctorObservations): readonly Unrendered<Finding>[] =>
  [...Map.groupBy(relayed, ({ via }) => via)].map(([via, peers]) =>
    finding(
      'reach',
      'notice',
      msg('doctor.relayed', { peers: peers.map(({ name }) => name).join(', '), via }),
      msg('doctor.oneSideIsEnough'),
    ),
  );

function checkClockSkew({ name, aheadMs }: DoctorObservations['reached'][number]): readonly Unrendered<Finding>[] {
  const minutes = Math.round(Math.abs(aheadMs) / 60_000);
  if (Math.abs(aheadMs) < clockSkewMsMax) return [];
  return [
    finding(
      'clock',
      'notice',
      msg(aheadMs > 0 ? 'doctor.clockAhead' : 'doctor.clockBehind', { name, minutes }),
      msg('doctor.synchronizeClocks'),
    ),
  ];
}

function checkSwarm({ removal, swarm, nearby }: DoctorObservations): readonly Unrendered<Finding>[] {
  const seen = joined(
    nearby.map((machine) => phrase`${machine.name} (${machine.swarm ?? msg('doctor.noSwarmYet')})`),
    ', ',
  );
  const near = seen === '' ? [] : [finding('swarm', 'good', msg('doctor.seenNearby', { machines: seen }))];
  if (removal) return [...near, finding('swarm', 'bad', removal.message, removal.hint)];
  if (swarm === null)
    return [
      ...near,
      finding(
        'swarm',
        'notice',
        msg('doctor.notJoined'),
        seen === '' ? msg('doctor.startOtherMachine') : msg('doctor.joinNearby'),
      ),
    ];
  const { name, away, members, versions } = swarm;
  return [
    ...near,
    ...(versions === '' ? [] : [finding('swarm', 'notice', versions)]),
    away.length === 0
      ? finding('swarm', 'good', msg('doctor.allOnline', { members, name }))
      : finding(
          'swarm',
          'notice',
          msg(away.length === 1 ? 'doctor.oneOffline' : 'doctor.severalOffline', {
            names: away.join(', '),
            members,
            name,
          }),
          msg('doctor.checkOfflineMachines'),
        ),
  ];
}
