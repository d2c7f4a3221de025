/** Remembers the jobs whose copies for undo were deleted early, so that the user is told, also after a restart. */
import { formatNameList } from '../../../../shared/domain/format-name-list.ts';
import type { Text } from '../../../../shared/language/message.ts';
import { msg } from '../../../../shared/language/msg.ts';
import type { EvictionCause, LostCopies } from '../../../formats/change-log.ts';
import type { Clock } from '../../../ports/clock.ts';
import type { StoredRecord } from '../../../store/record.ts';

const jobsMax = 1_000;

const messages = {
  'disk-full': 'changes.copiesLostToFullDisk',
  limit: 'changes.copiesLostToLimit',
} as const satisfies Record<EvictionCause, string>;

/** One sentence for each cause. */
export const describeLostCopies = (lost: LostCopies): Text[] =>
  [...Map.groupBy(lost, ({ cause }) => cause)].map(([cause, group]) =>
    msg(messages[cause], { jobs: formatNameList(group.map(({ job }) => String(job))) }),
  );

export class LostCopiesList {
  readonly #record: StoredRecord<LostCopies>;
  readonly #clock: Clock;
  #lost: LostCopies = [];

  constructor(record: StoredRecord<LostCopies>, clock: Clock) {
    this.#record = record;
    this.#clock = clock;
  }

  /** The copies that would still be there. */
  get current(): LostCopies {
    return this.#lost.filter(({ dueAt }) => dueAt > this.#clock.wall());
  }

  async load(): Promise<void> {
    this.#lost = (await this.#record.read()) ?? [];
  }

  add(lost: LostCopies): Promise<void> {
    this.#lost = [...this.current, ...lost].slice(-jobsMax);
    return this.#record.write(this.#lost);
  }
}
