import type { Finding } from '../../../shared/contract/diagnosis.ts';
import type { Failure } from '../../../shared/domain/failure.ts';
import { isVirtualInterface } from '../../../shared/domain/address.ts';
import type { MulticastProbeResult, NetworkLink, NetworkProbe } from '../../ports/network-probe.ts';
import { firewallRules, tcpPorts } from './firewall-rules.ts';

/** What the doctor observed about a machine and its network. */
export interface DoctorObservations {
  readonly removal?: Failure | null | undefined;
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
    readonly versions: string;
  } | null;
  /** Nearby machines that could join this machine's swarm, or admit this machine to theirs. */
  readonly nearby: readonly { readonly name: string; readonly swarm: string | null }[];
}

/** Clock skew only affects the dates shown for files and in lists. */
const clockSkewMsMax = 60_000;

/** Typical names of VPN network interfaces. */
const vpnNames =
  /^(tun|tap|wg|ppp|ipsec|utun|tailscale|zt|nordlynx|proton|mullvad|cscotun|gpd)\d*|vpn|wireguard|tailscale|zerotier/i;

const urgency: Readonly<Record<Finding['state'], number>> = { bad: 0, notice: 1, good: 2 };

/**
 * Turns observations into findings for the user, each with its next step: problems first, then notices, then what
 * works.
 */
export const deriveFindings = (observations: DoctorObservations): readonly Finding[] =>
  runChecks(observations).toSorted((left, right) => urgency[left.state] - urgency[right.state]);

const runChecks = (observations: DoctorObservations): readonly Finding[] => [
  ...checkInterfaces(observations),
  ...(observations.links.length === 0 ? [] : checkMulticast(observations)),
  ...checkRelays(observations),
  ...observations.reached.flatMap(checkClockSkew),
  ...checkSwarm(observations),
  ...checkReachability(observations),
];

const finding = (about: Finding['about'], state: Finding['state'], text: string, next = ''): Finding => ({
  about,
  state,
  text,
  next,
});

function checkInterfaces({ links, port }: DoctorObservations): readonly Finding[] {
  const vpns = links.filter(({ name }) => vpnNames.test(name));
  const plain = links.filter((link) => !vpns.includes(link) && !isVirtualInterface(link.name));
  if (plain.length + vpns.length === 0)
    return [
      finding(
        'network',
        'bad',
        'This machine is not connected to a network.',
        'Connect it to the network of your other machines.',
      ),
    ];
  const found = plain.map(({ name, address }) => `${name} ${address}`).join(', ');
  return [
    ...(plain.length === 0 ? [] : [finding('network', 'good', `This machine is connected to a network: ${found}.`)]),
    ...(port === null ? [] : [finding('network', 'good', `Skein listens for members on TCP port ${port}.`)]),
    ...vpns.map(({ name }) =>
      finding(
        'network',
        'notice',
        `A VPN is on (${name}). Some VPNs block access to the local network.`,
        'If a machine is missing, allow the local network in the settings of the VPN, or turn it off for a moment.',
      ),
    ),
  ];
}

function checkMulticast({ multicast }: DoctorObservations): readonly Finding[] {
  if (multicast === null)
    return [
      finding(
        'discovery',
        'notice',
        'Skein was started with --no-mdns: it does not look for other machines.',
        'Start it without that option, or join with a link.',
      ),
    ];
  const copy =
    multicast.copyAt === null
      ? []
      : [
          finding(
            'identity',
            'bad',
            `Another machine has the same key as this one, at ${multicast.copyAt}: one is a copy of the other. Only one of them can be in the swarm.`,
            'On the copy, create a new key: skein doctor --new-key. It can then join as a separate machine.',
          ),
        ];
  if (!multicast.hearsItself)
    return [
      ...copy,
      finding(
        'discovery',
        'bad',
        'Local discovery (mDNS) does not work: this machine does not receive its own query.',
        'Let Skein use UDP port 5353 in the firewall of this machine, and local networks in its privacy settings.',
      ),
    ];
  if (multicast.others === 0)
    return [
      ...copy,
      finding(
        'discovery',
        'notice',
        'No other device in the network answers. Guest networks and some routers isolate devices from each other.',
        'Use the main network on both machines. Or join with an address: skein join 192.168.1.20',
      ),
    ];
  return [
    ...copy,
    finding('discovery', 'good', `Local discovery works on this network: ${multicast.others} answered.`),
  ];
}

/** A machine cannot test its own firewall, so this relies on other members' reports. */
function checkReachability({ reached, links, port, system }: DoctorObservations): readonly Finding[] {
  const namesOf = (arrives: boolean): string[] =>
    reached.filter((one) => one.arrives === arrives).map(({ name }) => name);
  const [arriving, blocked] = [namesOf(true), namesOf(false)];
  const good = arriving.map((name) => finding('reach', 'good', `${name} reaches this machine.`));
  const ports = tcpPorts(port).join(', ');
  const withRules = (state: Finding['state'], text: string, next: string): Finding => ({
    ...finding('reach', state, text, next),
    rules: firewallRules(port, system),
  });
  const open = `If this machine has a firewall, allow TCP ports ${ports} and UDP port 5353:`;
  if (blocked.length > 0) {
    const next =
      arriving.length === 0
        ? open
        : `Other machines can connect, so a router may be isolating these two. If it is the firewall, allow TCP ports ${ports}:`;
    return [...good, withRules('bad', `${blocked.join(', ')} cannot connect to this machine directly.`, next)];
  }
  if (arriving.length > 0 || links.length === 0) return good;
  return [withRules('notice', 'No other member has confirmed that this machine accepts connections.', open)];
}

const checkRelays = ({ relayed }: DoctorObservations): readonly Finding[] =>
  [...Map.groupBy(relayed, ({ via }) => via)].map(([via, peers]) =>
    finding(
      'reach',
      'notice',
      `Traffic with ${peers.map(({ name }) => name).join(', ')} is relayed through ${via}. That is slower, and needs a relaying member to stay on.`,
      'For a direct connection it is enough that one of the two machines accepts connections from the other.',
    ),
  );

function checkClockSkew({ name, aheadMs }: DoctorObservations['reached'][number]): readonly Finding[] {
  const minutes = Math.round(Math.abs(aheadMs) / 60_000);
  if (Math.abs(aheadMs) < clockSkewMsMax) return [];
  return [
    finding(
      'clock',
      'notice',
      `The clock of ${name} is ${minutes} min ${aheadMs > 0 ? 'ahead of' : 'behind'} this one. Times in lists and on files are off by the same amount.`,
      'Turn on automatic time synchronization on both machines.',
    ),
  ];
}

function checkSwarm({ removal, swarm, nearby }: DoctorObservations): readonly Finding[] {
  const seen = nearby.map((machine) => `${machine.name} (${machine.swarm ?? 'no swarm yet'})`).join(', ');
  const near = seen === '' ? [] : [finding('swarm', 'good', `Skein is seen nearby on ${seen}.`)];
  if (removal) return [...near, finding('swarm', 'bad', removal.message, removal.hint)];
  if (swarm === null)
    return [
      ...near,
      finding(
        'swarm',
        'notice',
        'This machine has not joined a swarm yet.',
        seen === '' ? 'Start Skein on the other machine, then: skein nearby' : 'Join one of them: skein join NAME',
      ),
    ];
  const { name, away, members, versions } = swarm;
  return [
    ...near,
    ...(versions === '' ? [] : [finding('swarm', 'notice', versions)]),
    away.length === 0
      ? finding('swarm', 'good', `All ${members} machines of “${name}” are online.`)
      : finding(
          'swarm',
          'notice',
          `${away.join(', ')} ${away.length === 1 ? 'is' : 'are'} offline, of the ${members} machines of “${name}”.`,
          'Check that they are on, on the same network and running Skein; then run skein doctor on them. If an address has changed: skein peer connect HOST',
        ),
  ];
}
