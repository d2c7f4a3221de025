/** An address of this machine that leads out of it, and the name of the system for the way there. */
export interface NetworkLink {
  readonly name: string;
  readonly address: string;
}

/** What came of asking the network who is there. */
export interface MulticastNews {
  /** This machine's own question came back to it, as it does unless something holds it up here. */
  readonly hearsItself: boolean;
  /** Other devices that answered, whatever they are. */
  readonly others: number;
  /** Where another machine answers with this machine's own id: one of them is a copy. */
  readonly copyAt: string | null;
}

export interface NetworkProbe {
  /** For firewall rules: Node's name of the platform, and the path of the program that listens. */
  readonly system: { readonly os: string; readonly executable: string };
  links(): readonly NetworkLink[];
  /** Takes some seconds. Null where this machine was told not to look for others. */
  multicast(): Promise<MulticastNews | null>;
}
