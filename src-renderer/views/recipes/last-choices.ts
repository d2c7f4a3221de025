/** A recipe's card opens with what the user last picked from its lists. Typed values belong to one job. */
import type { SavedJob } from '../../../shared/contract/job-files.ts';
import { localStorageOf } from '../../state/app.svelte.ts';

type Values = Readonly<Record<string, string>>;

const keyOf = ({ name }: SavedJob): string => `skein.recipe.${name}`;

const listedOnly = ({ fields }: SavedJob, values: Values): Values =>
  Object.fromEntries(
    fields.flatMap(({ name, choices = [] }) =>
      choices.filter(({ value }) => value === values[name]).map(({ value }) => [name, value]),
    ),
  );

export const lastChoices = (job: SavedJob): Values =>
  listedOnly(job, Object.fromEntries(new URLSearchParams(localStorageOf(window)?.getItem(keyOf(job)) ?? '')));

export function rememberChoices(job: SavedJob, values: Values): void {
  localStorageOf(window)?.setItem(keyOf(job), new URLSearchParams(listedOnly(job, values)).toString());
}
