/** Whether all of these multiaddrs (such as `/ip4/192.168.1.20/tcp/4101`) are loopback addresses. */
export const isLoopbackOnly = (addresses: readonly string[]): boolean =>
  addresses.every((address) => /^\/ip4\/127\.|^\/ip6\/::1\//.test(address));

/** TCP ports. They form one range, so that one firewall rule covers them; of each list the first free one is used. */
export const defaultPorts = {
  /** The TCP ports for joining without an invitation. */
  meeting: 41_730,
  member: [41_731, 41_732, 41_733, 41_734],
  invitation: [41_735, 41_736, 41_737, 41_738, 41_739],
  range: { first: 41_730, last: 41_739 },
} as const;
