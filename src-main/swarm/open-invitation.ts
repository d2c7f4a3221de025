import { ok, fail, type Result } from '../../shared/domain/failure.ts';
import type { WallTime } from '../../shared/domain/ids.ts';
import { msg } from '../../shared/language/msg.ts';
import type { Invitation } from './invitation.ts';
import { computePairingProof, proofsMatch, type Transcript } from './pairing-protocol.ts';

/**
 * Wrong secrets after which an invitation is closed. A 128-bit secret cannot be guessed; the limit only stops the
 * noise.
 */
export const wrongSecretsMax = 3;
/**
 * How many joiners may disconnect before a decision. A man in the middle would disconnect whenever the verification
 * words differ, and must not be able to retry until they match.
 */
export const abandonedJoinsMax = 100;

/**
 * The inviter's state for one invitation. It is valid for a number of machines, until it expires, is withdrawn or
 * receives three wrong secrets. A joiner that has proved the secret reserves one use until the user decides, so the
 * limit is never exceeded.
 */
export class OpenInvitation {
  readonly invitation: Invitation;
  readonly machines: number;
  #used = 0;
  #reserved = 0;
  #wrongSecrets = 0;
  #abandoned = 0;
  #withdrawn = false;

  constructor(invitation: Invitation, machines: number) {
    this.invitation = invitation;
    this.machines = machines;
  }

  /** The number of machines that were admitted or denied. */
  get used(): number {
    return this.#used;
  }

  /** Whether the invitation can no longer admit anyone. */
  isOver(now: WallTime): boolean {
    const isSpent =
      this.#used >= this.machines || this.#wrongSecrets >= wrongSecretsMax || this.#abandoned >= abandonedJoinsMax;
    return isSpent || this.#withdrawn || now >= this.invitation.expiresAt;
  }

  withdraw(): void {
    this.#withdrawn = true;
  }

  /**
   * Called before the joiner proves anything. Fails with `invitation-foreign`, `-expired` or `-used`. `isMember`: the
   * joiner was already admitted but may have missed the response, so it needs no further use.
   */
  check(swarm: string, now: WallTime, isMember = false): Result<null> {
    if (swarm !== this.invitation.swarm) {
      return fail('invitation-foreign', msg('join.invitationForOtherSwarm'), msg('join.askThatSwarm'));
    }
    if (this.#withdrawn) return fail('invitation-expired', msg('join.invitationRevoked'), newInvitationHint);
    if (!isMember && this.#used + this.#reserved >= this.machines) {
      const message =
        this.machines === 1 ? msg('join.invitationUsed') : msg('join.invitationFull', { machines: this.machines });
      return fail('invitation-used', message, newInvitationHint);
    }
    if (this.#wrongSecrets >= wrongSecretsMax)
      return fail('invitation-wrong-secret', msg('join.tooManyWrongSecrets'), newInvitationHint);
    if (!isMember && this.#abandoned >= abandonedJoinsMax)
      return fail('invitation-used', msg('join.tooManyAbandonedTries', { max: abandonedJoinsMax }), newInvitationHint);
    if (now >= this.invitation.expiresAt)
      return fail('invitation-expired', msg('join.invitationExpired'), newInvitationHint);
    return ok(null);
  }

  /** Verifies the joiner's proof and reserves one use for it. Fails like `check`, or with `invitation-wrong-secret`. */
  prove(proof: string, transcript: Transcript, now: WallTime, isMember = false): Result<null> {
    const checked = this.check(transcript.swarm, now, isMember);
    if (!checked.ok) return checked;
    if (!proofsMatch(proof, computePairingProof(this.invitation.secret, 'joiner', transcript))) {
      this.#wrongSecrets += 1;
      return fail('invitation-wrong-secret', msg('join.wrongSecret'), msg('join.copyLinkAgain'));
    }
    if (!isMember) this.#reserved += 1;
    return ok(null);
  }

  /**
   * Consumes a reserved use once the user has decided. A denial consumes it too, because the user may not want to be
   * asked again.
   */
  settle(): void {
    this.#reserved -= 1;
    this.#used += 1;
  }

  /** Frees a reserved use because the joiner disconnected before a decision. */
  release(): void {
    this.#reserved -= 1;
    this.#abandoned += 1;
  }
}

const newInvitationHint = msg('join.askForNewInvitation');
