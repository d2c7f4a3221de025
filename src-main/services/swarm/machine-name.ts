import type { NodeId } from '../../../shared/domain/ids.ts';
import type { StoredRecord } from '../../store/record.ts';
import type { MembershipSet } from '../../swarm/membership-set.ts';
import type { ChangeNotifier } from '../common/live-view.ts';

export interface MachineNameOptions {
  readonly self: NodeId;
  /** The name that the node was started with, which replaces the one from an earlier swarm. */
  readonly name: string | undefined;
  readonly chosenName: Pick<
    StoredRecord<{ name: string; startedAs?: string | undefined }>,
    'read' | 'write' | 'remove'
  >;
  readonly changes: ChangeNotifier;
}

/** The name that this machine takes from one swarm into the next. */
export class MachineName {
  readonly #options: MachineNameOptions;
  #name: string | undefined;

  constructor(options: MachineNameOptions) {
    this.#options = options;
    this.#name = options.name;
  }

  /** The name in this membership, or else the one for the next swarm. */
  get(membership: MembershipSet | undefined): string | undefined {
    return this.#nameIn(membership) ?? this.#name;
  }

  async choose(name: string): Promise<void> {
    this.#name = name;
    this.#options.changes.changed();
    await this.#options.chosenName.write({ name, startedAs: this.#options.name });
  }

  /** Restores the name from `choose`, unless the node has since been started with another. */
  async loadChosen(): Promise<void> {
    const chosen = await this.#options.chosenName.read();
    if (chosen !== null && [undefined, chosen.startedAs].includes(this.#options.name)) this.#name = chosen.name;
  }

  /** Keeps the name from a membership that ends. */
  keepFrom(membership: MembershipSet | undefined): void {
    this.#name = this.get(membership);
  }

  /** Takes the name from a past membership, if this machine has no other. */
  fallBackTo(membership: MembershipSet): void {
    this.#name ??= this.#nameIn(membership);
  }

  #nameIn(membership: MembershipSet | undefined): string | undefined {
    const { self } = this.#options;
    return (membership?.member(self) ?? membership?.formerMember(self))?.name;
  }
}
