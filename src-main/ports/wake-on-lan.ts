import type { WakeOnLanInterface } from '../../shared/domain/wake-on-lan.ts';

/** Wakes machines on this machine's networks with Wake-on-LAN. */
export interface WakeOnLan {
  /** The network interfaces through which other machines could wake this one. */
  cards(): readonly WakeOnLanInterface[];
  /**
   * Sends a wake-up packet to an interface. Returns false if this machine is not on its network, or the system forbids
   * it.
   */
  call(card: WakeOnLanInterface): Promise<boolean>;
}
