/** A non-loopback address of this machine, and the name of its network interface. */
export interface NetworkLink {
  readonly name: string;
  readonly address: string;
  /** The interface only leads to containers or virtual machines on the same computer. */
  readonly isVirtual?: boolean;
}

/** The result of a multicast discovery query. */
export interface MulticastProbeResult {
  /** Whether this machine received its own query, as it does unless something local blocks multicast. */
  readonly receivesOwnQuery: boolean;
  /** The number of other devices of any kind that responded. */
  readonly others: number;
  /** The address of another machine that responded with this machine's id, meaning that one is a clone of the other. */
  readonly copyAt: string | null;
}

export interface NetworkProbe {
  /** For firewall rules: Node's name for the platform, and the path of the listening executable. */
  readonly system: { readonly os: string; readonly executable: string };
  links(): readonly NetworkLink[];
  /** Takes a few seconds. Returns null if discovery is turned off. */
  multicast(): Promise<MulticastProbeResult | null>;
}
