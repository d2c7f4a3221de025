import { compareText, type NodeId } from '../../../shared/domain/ids.ts';
import type { MachineAttributes } from '../../../shared/domain/machine-attributes.ts';
import { membersMax } from '../machine/limits.ts';

export interface DescribedMachine {
  readonly node: NodeId;
  readonly facts: MachineAttributes;
}

/** The attributes that each machine last published, whether or not it is online. */
export class Inventory {
  readonly #machines = new Map<NodeId, MachineAttributes>();

  attributesOf(node: NodeId): MachineAttributes | null {
    return this.#machines.get(node) ?? null;
  }

  /** When the inventory is full, an offline machine is evicted; it publishes its attributes again when it returns. */
  record(node: NodeId, facts: MachineAttributes, isOnline: (node: NodeId) => boolean): void {
    if (!this.#machines.has(node) && this.#machines.size >= membersMax) {
      const offline = this.toSnapshot().find((known) => !isOnline(known.node));
      if (offline === undefined) return;
      this.#machines.delete(offline.node);
    }
    this.#machines.set(node, facts);
  }

  toSnapshot(): readonly DescribedMachine[] {
    return [...this.#machines]
      .map(([node, facts]) => ({ node, facts }))
      .sort((left, right) => compareText(left.node, right.node));
  }

  static restore(machines: readonly DescribedMachine[]): Inventory {
    const inventory = new Inventory();
    for (const { node, facts } of machines) inventory.#machines.set(node, facts);
    return inventory;
  }
}
