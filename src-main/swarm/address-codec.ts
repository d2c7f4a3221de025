import { multiaddr } from '@multiformats/multiaddr';

export const invitationAddressesMax = 8;

/**
 * Packs multiaddrs into bytes. Consecutive addresses with the same port share it:
 * `/ip4/192.168.1.20/ip4/10.8.0.3/tcp/40123`.
 */
export function packAddresses(addresses: readonly string[]): Uint8Array {
  const parts = addresses.map((address, index) => {
    const port = address.slice(address.indexOf('/tcp/'));
    return addresses[index + 1]?.endsWith(port) === true ? address.slice(0, -port.length) : address;
  });
  return multiaddr(parts.join('')).bytes;
}

/** Returns null unless there is at least one address and each is an IP address with a TCP port. */
export function unpackAddresses(bytes: Uint8Array): readonly string[] | null {
  const addresses: string[] = [];
  let hosts: string[] = [];
  try {
    for (const { name, value = '' } of multiaddr(bytes).getComponents()) {
      if (name === 'ip4' || name === 'ip6') hosts.push(`/${name}/${value}`);
      else if (name === 'tcp') {
        addresses.push(...hosts.map((host) => `${host}/tcp/${value}`));
        hosts = [];
      } else return null;
    }
  } catch {
    return null;
  }
  const isWhole = hosts.length === 0 && addresses.length > 0 && addresses.length <= invitationAddressesMax;
  return isWhole ? addresses : null;
}
