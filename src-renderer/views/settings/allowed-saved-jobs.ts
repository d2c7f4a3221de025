import type { AllowedCommandView, AllowedSavedJob, SavedJobOption } from '../../../shared/contract/peers.ts';
import { savedJobEntry, parseSavedJobEntry } from '../../../shared/domain/accept-limits.ts';

/** A saved job that other members may run here, as shown to the owner. */
export interface AllowedSavedJobRow {
  readonly name: string;
  readonly commands: readonly AllowedCommandView[];
  readonly state: AllowedSavedJob['state'];
  /**
   * The fingerprint of the version that the owner has just reviewed and is about to allow; null if it is already
   * allowed.
   */
  readonly mark: string | null;
}

export const allowedRowsFrom = (saved: readonly AllowedSavedJob[]): readonly AllowedSavedJobRow[] =>
  saved.map((choice) => ({ ...choice, mark: null }));

export const newlyAllowedRow = ({ name, commands, mark }: SavedJobOption): AllowedSavedJobRow => ({
  ...{ name, commands, mark },
  state: 'same',
});

/** The executables in the owner's allow list, as comma-separated text. */
export const formatAllowedPrograms = (only: readonly string[]): string =>
  only.filter((choice) => parseSavedJobEntry(choice) === null).join(', ');

/** Converts the form's values into a policy update. */
export const toAllowListUpdate = (
  programs: string,
  saved: readonly AllowedSavedJobRow[],
): { readonly only: string[]; readonly anew: { name: string; mark: string }[] } => ({
  only: [
    ...programs
      .split(',')
      .map((each) => each.trim())
      .filter(Boolean),
    ...saved.map(({ name }) => savedJobEntry(name)),
  ],
  anew: saved.flatMap(({ name, mark }) => (mark === null ? [] : [{ name, mark }])),
});
