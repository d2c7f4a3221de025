import type { MachineAttributes } from '../../../shared/domain/machine-attributes.ts';
import { type WakeOnLanInfo } from '../../../shared/domain/wake-on-lan.ts';
import { localesLevel, viewsLevel } from '../../core/levels/feature-levels.ts';
import { toCanonicalJson } from '../../core/state-machine/canonical-json.ts';
import type { Logger } from '../../ports/logger.ts';
import type { AttributeProbe } from '../../ports/attribute-probe.ts';
import type { Replica } from './replica.ts';
import type { SessionManager } from './session-manager.ts';

/**
 * Free disk space is published again when it changes by this share, so a disk that fills up causes few log entries
 * whatever its size.
 */
const diskChangeShare = 1 / 8;
const proposeTimeoutMs = 10_000;
/** Once the attributes are published, they are checked for changes every this many session renewals. */
const renewalsPerCheck = 4;

export interface AttributePublisherOptions {
  readonly replica: Pick<Replica, 'state' | 'propose'>;
  readonly sessionManager: Pick<SessionManager, 'held' | 'onRenewed'>;
  readonly survey: AttributeProbe;
  /** Waits for the test after a start. Until then, what the last run has published stays valid. */
  readonly hasView: () => Promise<boolean>;
  /** The tags that the machine's owner has set. */
  readonly tags: () => readonly string[];
  /** How other machines can wake this one; null if its owner has not enabled that. */
  readonly wakeable: () => WakeOnLanInfo | null;
  readonly logger: Logger;
}

/** Publishes this machine's attributes to the log, and again whenever they change. */
export class AttributePublisher {
  readonly #options: AttributePublisherOptions;
  #isPublishing = false;
  #isAskedAgain = false;
  #renewalsToSkip = 0;

  constructor(options: AttributePublisherOptions) {
    this.#options = options;
    options.sessionManager.onRenewed(() => {
      if (this.#renewalsToSkip > 0) this.#renewalsToSkip--;
      else void this.publish();
    });
  }

  /**
   * Publishes the attributes if they changed. If that fails or is not possible yet, the next session renewal tries
   * again.
   */
  async publish(): Promise<void> {
    const { replica, sessionManager, survey, hasView, tags, wakeable, logger } = this.#options;
    if (replica.state().levels.isBelowBase) return;
    this.#isAskedAgain = this.#isPublishing;
    if (this.#isPublishing) return;
    this.#isPublishing = true;
    try {
      const { vram = [], locales = [], ...surveyed } = await survey();
      const showsViews = (await hasView()) && replica.state().levels.level >= viewsLevel;
      const wake = wakeable();
      const facts = {
        ...surveyed,
        ...(vram.length > 0 && { vram }),
        ...(showsViews && { hasView: true }),
        ...(locales.length > 0 && replica.state().levels.level >= localesLevel && { locales }),
        tags: tags(),
        ...(wake === null ? {} : { wake }),
      };
      const session = sessionManager.held;
      const node = session === null ? undefined : replica.state().sessions.get(session)?.node;
      if (session === null || node === undefined) return;
      if (hasChanged(replica.state().inventory.attributesOf(node), facts)) {
        const command = { type: 'machine-described', session, facts } as const;
        const result = await replica.propose(command, { timeoutMs: proposeTimeoutMs });
        if (!result.ok)
          return logger.warn('could not publish the attributes of this machine', { reason: result.failure.message });
      }
      this.#renewalsToSkip = renewalsPerCheck - 1;
    } finally {
      this.#isPublishing = false;
      if (this.#isAskedAgain) void this.publish();
    }
  }
}

function hasChanged(known: MachineAttributes | null, facts: MachineAttributes): boolean {
  if (known === null) return true;
  const { diskBytes } = facts;
  const isSameDisk = Math.abs(diskBytes - known.diskBytes) <= diskChangeShare * known.diskBytes;
  return !isSameDisk || toCanonicalJson({ ...known, diskBytes }) !== toCanonicalJson(facts);
}
