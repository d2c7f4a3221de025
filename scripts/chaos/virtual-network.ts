import { mkdirSync } from 'node:fs';
import { findSystemTool } from '../tools/system-tools.ts';
import { runCommand } from './isolation.ts';

/** The names are long because iproute2 reads short ones as abbreviations of its keywords. */
const bridge = 'skein-bridge';
const port = (index: number): string => `skein-port-${index}`;
const namespace = (index: number): string => `skein-node-${index}`;

/**
 * A bridge with one veth pair per node, inside this run's namespaces. Packets are filtered on the receiving side, so
 * each direction of a link can be cut separately.
 */
export class VirtualNetwork {
  readonly #nodes: number;
  readonly canFilter: boolean;

  constructor(nodes: number) {
    this.#nodes = nodes;
    this.canFilter = findSystemTool('nft') !== null;
    mkdirSync('/run/netns', { recursive: true });
    runCommand('mount', '-t', 'tmpfs', '-o', 'size=1m', 'tmpfs', '/run/netns');
    runCommand('ip', 'link', 'set', 'lo', 'up');
    runCommand('ip', 'link', 'add', bridge, 'type', 'bridge');
    runCommand('ip', 'link', 'set', bridge, 'up');
    for (let index = 0; index < nodes; index++) this.#attach(index);
  }

  #attach(index: number): void {
    const own = namespace(index);
    runCommand('ip', 'netns', 'add', own);
    runCommand('ip', 'link', 'add', port(index), 'type', 'veth', 'peer', 'name', 'skein-ethernet', 'netns', own);
    runCommand('ip', 'link', 'set', port(index), 'master', bridge, 'up');
    runCommand('ip', '-n', own, 'link', 'set', 'lo', 'up');
    runCommand('ip', '-n', own, 'address', 'add', `${this.address(index)}/24`, 'dev', 'skein-ethernet');
    runCommand('ip', '-n', own, 'link', 'set', 'skein-ethernet', 'up');
    if (!this.canFilter) return;
    this.#nft(index, 'add table ip chaos');
    this.#nft(index, 'add chain ip chaos arriving { type filter hook input priority 0 ; }');
  }

  address(index: number): string {
    return `10.77.0.${10 + index}`;
  }

  /** Returns the command prefix that runs a command in the namespace of node `index`. */
  inside(index: number): readonly string[] {
    return [findSystemTool('nsenter') ?? 'nsenter', `--net=/run/netns/${namespace(index)}`];
  }

  /** Drops the fraction `share` of the packets from `from` to `to`. 1 cuts that direction. */
  drop(from: number, to: number, share: number): void {
    const percent = Math.round(share * 100);
    const sometimes = percent >= 100 ? '' : `numgen random mod 100 < ${percent} `;
    this.#nft(to, `add rule ip chaos arriving ip saddr ${this.address(from)} ${sometimes}drop`);
  }

  setLink(index: number, state: 'up' | 'down'): void {
    runCommand('ip', 'link', 'set', port(index), state);
  }

  /** Limits a node's link in both directions, briefly buffering excess packets as a switch does. */
  limitBandwidth(index: number, megabits: number): void {
    const limit = ['root', 'tbf', 'rate', `${megabits}mbit`, 'burst', '256kb', 'latency', '50ms'];
    runCommand('tc', 'qdisc', 'add', 'dev', port(index), ...limit);
    runCommand('ip', 'netns', 'exec', namespace(index), 'tc', 'qdisc', 'add', 'dev', 'skein-ethernet', ...limit);
  }

  /** Brings all links up and removes all packet filters. */
  heal(): void {
    for (let index = 0; index < this.#nodes; index++) {
      this.setLink(index, 'up');
      if (this.canFilter) this.#nft(index, 'flush chain ip chaos arriving');
    }
  }

  #nft(index: number, rule: string): void {
    runCommand('ip', 'netns', 'exec', namespace(index), findSystemTool('nft') ?? 'nft', ...rule.split(' '));
  }
}
