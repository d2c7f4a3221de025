/** Selects which of this machine's IP addresses are announced to other machines. */
import { networkInterfaces } from 'node:os';
import type { NetworkLink } from '../../ports/network-probe.ts';
import { isLinkLocal6, withoutZone } from './endpoint.ts';
import type { Interfaces } from './interface-watch.ts';

const announcedMax = 12;
const interfacesMax = 16;

export interface LocalAddress extends NetworkLink {
  readonly family: 'IPv4' | 'IPv6';
  /** The zone id: the part after `%` in a link-local address on this interface. */
  readonly zone: string;
}

/** macOS always has several of these, each with a link-local address that leads to no other computer. */
const appleInterfaces = /^(utun|awdl|llw|anpi|ap)\d/;

const virtualNames = [
  /^(docker|podman|cni|veth(?!ernet)|virbr|vmnet|vboxnet|lxc|lxd|br-[0-9a-f]{12}$)/i,
  // macOS numbers the bridges of virtual machines from 100. `bridge0` is a Thunderbolt cable.
  /^(bridge1\d\d|vmenet\d+|vnic\d+)$/,
  /\((WSL|Default Switch)|^(VMware Network Adapter|VirtualBox Host-Only)/i,
];
/** The host's adapters of VirtualBox and VMware, which Windows may call just “Ethernet 2”. Those of a guest have other prefixes. */
const virtualMacs = /^(0a:00:27|00:50:56:c0):/i;

const isLinkLocal = (address: string): boolean => isLinkLocal6(address) || address.startsWith('169.254.');

const rank = ({ isVirtual, address, family }: LocalAddress): number =>
  (isVirtual === true ? 4 : 0) + (isLinkLocal(address) ? 2 : 0) + (family === 'IPv6' ? 1 : 0);

const firstOfEach = (addresses: readonly LocalAddress[], key: (address: LocalAddress) => string): LocalAddress[] =>
  addresses.filter((one, index) => addresses.findIndex((other) => key(other) === key(one)) === index);

/** This machine's external addresses, most useful first. Public and VPN ranges rank the same as private ones. */
function localAddresses(interfaces: Interfaces): readonly LocalAddress[] {
  const all = Object.entries(interfaces).flatMap(([name, list = []]) => {
    const zone = process.platform === 'win32' ? String(list.find(({ scopeid }) => scopeid)?.scopeid ?? 0) : name;
    const isVirtual =
      virtualNames.some((pattern) => pattern.test(name)) || list.some(({ mac }) => virtualMacs.test(mac));
    const hasNeighbours = !isVirtual && !appleInterfaces.test(name);
    return list
      .filter(({ internal, address }) => !internal && (hasNeighbours || !isLinkLocal(address)))
      .map(({ address, family }) => ({ name, address, family, zone, isVirtual }));
  });
  // Privacy extensions (RFC 8981) give an interface many addresses in one /64; one is enough.
  const distinct = firstOfEach(all, ({ name, address }) => `${name} ${address.split(':', 4).join(':')}`);
  return distinct.sort((left, right) => rank(left) - rank(right));
}

/** The hosts at which a socket bound to `listenHost` (default: all addresses) is reachable, with loopback last. */
export function announcedHosts(listenHost: string | undefined, interfaces = networkInterfaces()): readonly string[] {
  const family = listenHost === '0.0.0.0' ? 'IPv4' : listenHost === '::' ? 'IPv6' : null;
  if (listenHost !== undefined && family === null) return [withoutZone(listenHost)];
  const reachable = localAddresses(interfaces).filter((one) => family === null || one.family === family);
  return [...reachable.slice(0, announcedMax).map(({ address }) => address), family === 'IPv6' ? '::1' : '127.0.0.1'];
}

/** Each external interface with its most useful address. */
export const usableLinks = (interfaces = networkInterfaces()): readonly LocalAddress[] =>
  firstOfEach(localAddresses(interfaces), ({ name }) => name).slice(0, interfacesMax);

/** Like `usableLinks`, but with one address for each IP version of an interface. */
export const linksByFamily = (interfaces = networkInterfaces()): readonly LocalAddress[] =>
  firstOfEach(localAddresses(interfaces), ({ name, family }) => `${name} ${family}`).slice(0, interfacesMax);

/** The zones in which to try another machine's link-local address. */
export const linkLocalZones = (interfaces = networkInterfaces()): readonly string[] =>
  linksByFamily(interfaces).flatMap(({ family, zone }) => (family === 'IPv6' ? [zone] : []));
