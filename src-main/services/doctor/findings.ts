import type { Finding } from '../../../shared/contract/diagnosis.ts';
import type { Failure } from '../../../shared/domain/failure.ts';
import { isVirtualInterface } from '../../../shared/domain/address.ts';
import type { MulticastNews, NetworkLink, NetworkProbe } from '../../ports/network-probe.ts';
import { firewallRules, tcpPorts } from './firewall-rules.ts';

/** What was found out about a machine and its network. */
export interface Facts {
  readonly removal?: Failure | null | undefined;
  readonly links: readonly NetworkLink[];
  /** Null where this machine does not look for others. */
  readonly multicast: MulticastNews | null;
  /** Where it listens for members; null while it is in no swarm. */
  readonly port: number | null;
  readonly system: NetworkProbe['system'];
  /** Members that are connected through another one. */
  readonly relayed: readonly { readonly name: string; readonly via: string }[];
  /** How other members find it. */
  readonly reached: readonly { readonly name: string; readonly arrives: boolean | null; readonly aheadMs: number }[];
  /** Null while it is in none. */
  readonly swarm: {
    readonly name: string;
    /** Names of members that are not connected. */
    readonly away: readonly string[];
    readonly members: number;
    /** What waits for machines with an earlier version; empty as a rule. */
    readonly versions: string;
  } | null;
  /** Machines that could join, or let this one in. */
  readonly nearby: readonly { readonly name: string; readonly swarm: string | null }[];
}

/** Dates of files and lists are wrong by as much; nothing else is. */
const aheadMsMax = 60_000;

/** What systems call the ways of a VPN. */
const vpnNames =
  /^(tun|tap|wg|ppp|ipsec|utun|tailscale|zt|nordlynx|proton|mullvad|cscotun|gpd)\d*|vpn|wireguard|tailscale|zerotier/i;

const urgency: Readonly<Record<Finding['state'], number>> = { bad: 0, notice: 1, good: 2 };

/** In words for people: what is in the way, what may be, what is well; each with the next step. */
export const findingsOf = (facts: Facts): readonly Finding[] =>
  allOf(facts).toSorted((left, right) => urgency[left.state] - urgency[right.state]);

const allOf = (facts: Facts): readonly Finding[] => [
  ...ofLinks(facts),
  ...(facts.links.length === 0 ? [] : ofMulticast(facts)),
  ...ofRelays(facts),
  ...facts.reached.flatMap(ofClock),
  ...ofSwarm(facts),
  ...ofReach(facts),
];

const finding = (about: Finding['about'], state: Finding['state'], text: string, next = ''): Finding => ({
  about,
  state,
  text,
  next,
});

function ofLinks({ links, port }: Facts): readonly Finding[] {
  const vpns = links.filter(({ name }) => vpnNames.test(name));
  const plain = links.filter((link) => !vpns.includes(link) && !isVirtualInterface(link.name));
  if (plain.length + vpns.length === 0)
    return [
      finding('network', 'bad', 'This machine is in no network.', 'Connect it to the network of your other machines.'),
    ];
  const found = plain.map(({ name, address }) => `${name} ${address}`).join(', ');
  return [
    ...(plain.length === 0 ? [] : [finding('network', 'good', `This machine is in a network: ${found}.`)]),
    ...(port === null ? [] : [finding('network', 'good', `Skein listens for members on TCP port ${port}.`)]),
    ...vpns.map(({ name }) =>
      finding(
        'network',
        'notice',
        `A VPN is on (${name}). Some keep a machine from those in its own network.`,
        'If a machine is missing, allow the local network in the settings of the VPN, or turn it off for a moment.',
      ),
    ),
  ];
}

function ofMulticast({ multicast }: Facts): readonly Finding[] {
  if (multicast === null)
    return [
      finding(
        'discovery',
        'notice',
        'Skein was started with --no-mdns: it does not look for other machines.',
        'Start it without, or join with a link.',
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
            'On the copy, have Skein make a new key: skein doctor --new-key. Then it can join as a machine of its own.',
          ),
        ];
  if (!multicast.hearsItself)
    return [
      ...copy,
      finding(
        'discovery',
        'bad',
        'This machine cannot ask its network who is there: its own question does not come back.',
        'Let Skein use UDP port 5353 in the firewall of this machine, and local networks in its privacy settings.',
      ),
    ];
  if (multicast.others === 0)
    return [
      ...copy,
      finding(
        'discovery',
        'notice',
        'No other device in the network answers. Networks for guests, and some routers, keep devices apart.',
        'Use the main network on both machines. Or join with an address: skein join 192.168.1.20',
      ),
    ];
  return [
    ...copy,
    finding('discovery', 'good', `Devices in this network hear each other: ${multicast.others} answered.`),
  ];
}

/** A machine cannot see its own firewall; it relies on what other members report. */
function ofReach({ reached, links, port, system }: Facts): readonly Finding[] {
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
        : `Others get through, so a router may keep these machines apart. If it is the firewall, allow TCP ports ${ports}:`;
    return [...good, withRules('bad', `${blocked.join(', ')} cannot connect to this machine directly.`, next)];
  }
  if (arriving.length > 0 || links.length === 0) return good;
  return [withRules('notice', 'No other member has confirmed that this machine accepts connections.', open)];
}

const ofRelays = ({ relayed }: Facts): readonly Finding[] =>
  [...Map.groupBy(relayed, ({ via }) => via)].map(([via, peers]) =>
    finding(
      'reach',
      'notice',
      `Traffic with ${peers.map(({ name }) => name).join(', ')} is relayed through ${via}. That is slower, and needs a relaying member to stay on.`,
      'For a direct connection it is enough that one of the two machines accepts connections from the other.',
    ),
  );

function ofClock({ name, aheadMs }: Facts['reached'][number]): readonly Finding[] {
  const minutes = Math.round(Math.abs(aheadMs) / 60_000);
  if (Math.abs(aheadMs) < aheadMsMax) return [];
  return [
    finding(
      'clock',
      'notice',
      `The clock of ${name} is ${minutes} min ${aheadMs > 0 ? 'ahead of' : 'behind'} this one. Dates in lists and of files are off by as much.`,
      'Have both machines take their time from the network.',
    ),
  ];
}

function ofSwarm({ removal, swarm, nearby }: Facts): readonly Finding[] {
  const seen = nearby.map((machine) => `${machine.name} (${machine.swarm ?? 'no swarm yet'})`).join(', ');
  const near = seen === '' ? [] : [finding('swarm', 'good', `Skein is seen nearby on ${seen}.`)];
  if (removal) return [...near, finding('swarm', 'bad', removal.message, removal.hint)];
  if (swarm === null)
    return [
      ...near,
      finding(
        'swarm',
        'notice',
        'This machine is in no swarm yet.',
        seen === '' ? 'Start Skein on the other machine, then: skein nearby' : 'Join one of them: skein join NAME',
      ),
    ];
  const { name, away, members, versions } = swarm;
  return [
    ...near,
    ...(versions === '' ? [] : [finding('swarm', 'notice', versions)]),
    away.length === 0
      ? finding('swarm', 'good', `All ${members} machines of “${name}” are here.`)
      : finding(
          'swarm',
          'notice',
          `${away.join(', ')} ${away.length === 1 ? 'is' : 'are'} not here, of the ${members} machines of “${name}”.`,
          'See whether they are on, in the same network, and whether Skein runs there; then run skein doctor on them. If an address has changed: skein peer connect HOST',
        ),
  ];
}
