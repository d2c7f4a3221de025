import { countByExtension } from '../../../shared/domain/count-by-extension.ts';
import type { SkeinClient } from '../../../shared/contract/client.ts';
import type { SavedJob, TemplateField } from '../../../shared/contract/job-files.ts';
import { recipeTranslation } from '../../../shared/language/i18n.ts';
import type { Submission } from '../../../shared/contract/submission.ts';
import type { JobSchedule } from '../../../shared/domain/plan.ts';

export type ParsedRecipe = Awaited<ReturnType<SkeinClient['jobFiles']['read']>>;

export interface RecipeMatch {
  readonly job: SavedJob;
  /** The files that the recipe can use. */
  readonly files: readonly string[];
}

/** The shipped recipes that most people come for, in the order of their cards. */
export const featuredRecipes = ['pictures', 'videos', 'audio', 'searchable-scans', 'transcribe', 'blender', 'compress'];

const cardSettingsMax = 3;

/** Groups of file extensions: a tool that accepts the first of a group usually accepts the others. */
const extensionFamilies = [
  'jpg jpeg png webp avif gif bmp tif tiff heic heif',
  'mp4 m4v mov mkv webm avi mpg mpeg mts m2ts 3gp wmv',
  'mp3 flac wav ogg opus m4a aac aiff',
].map((endings) => endings.split(' '));

const extensionOf = (name: string): string => /\.([^./\\]+)$/.exec(name)?.[1]?.toLowerCase() ?? '';

/** Empty for a recipe that takes any file. */
const acceptedExtensions = ({ endings = [] }: SavedJob): ReadonlySet<string> =>
  new Set([...endings, ...extensionFamilies.filter(([first = '']) => endings.includes(first)).flat()]);

/** Users' own recipes come first, then the featured ones. */
const rankOf = ({ name, by }: SavedJob): number =>
  by !== null ? -1 : featuredRecipes.includes(name) ? featuredRecipes.indexOf(name) : featuredRecipes.length;

export const sortRecipes = (jobs: readonly SavedJob[]): readonly SavedJob[] =>
  jobs.toSorted((one, other) => rankOf(one) - rankOf(other));

/** The recipes to offer before any files are chosen. */
export const recipeCatalog = (jobs: readonly SavedJob[]): readonly SavedJob[] =>
  sortRecipes(jobs).filter((job) => job.takesFiles === true && rankOf(job) < featuredRecipes.length);

/** The recipes that can use at least one of the files, best fit first. Those for any kind of file come last. */
export function matchRecipes(jobs: readonly SavedJob[], files: readonly string[]): readonly RecipeMatch[] {
  const isGeneric = ({ endings = [] }: SavedJob): number => Number(endings.length === 0);
  // The pictures beside a scene are its textures.
  const fitOf = ({ job, files: taken }: RecipeMatch): number => (job.endings?.includes('blend') ? files : taken).length;
  return jobs
    .filter(({ takesFiles }) => takesFiles === true)
    .map((job) => {
      const accepted = acceptedExtensions(job);
      return { job, files: accepted.size === 0 ? files : files.filter((file) => accepted.has(extensionOf(file))) };
    })
    .filter((match) => match.files.length > 0)
    .sort((a, b) => isGeneric(a.job) - isGeneric(b.job) || fitOf(b) - fitOf(a) || rankOf(a.job) - rankOf(b.job));
}

/** A short list of the dropped files that a recipe does not take. */
export function skippedFiles(dropped: readonly string[], taken: readonly string[]): string {
  const known = new Set(taken);
  return countByExtension(dropped.filter((file) => !known.has(file)).map((file) => file.replace(/.*[\\/]/, '')));
}

/** The fields that a recipe's card shows: required ones first. The others are in its full form. */
export const cardSettings = ({ fields }: SavedJob): readonly TemplateField[] =>
  fields
    .filter(({ selectsFiles }) => selectsFiles !== true)
    .toSorted((one, other) => Number(other.value === null) - Number(one.value === null))
    .slice(0, cardSettingsMax);

/** The texts of shipped recipes are translated; those written by users are shown as they are. */
export const recipeText = ({ name, by }: SavedJob, key: string, text: string): string =>
  (by === null ? recipeTranslation(`${name}.${key}`) : undefined) ?? text;

export const recipeTitle = (job: SavedJob): string => recipeText(job, 'title', job.title ?? job.name);

export const recipeAbout = (job: SavedJob): string => recipeText(job, 'about', job.about);

export interface RecipeInput {
  readonly folder: string;
  readonly values: Readonly<Record<string, string>>;
  /** Replaces the recipe's own `each-file` patterns, unless it is empty. */
  readonly files: readonly string[];
  /** The user has agreed to download the recipe's programs. */
  readonly download?: boolean;
  /** Files outside the folder that the user has agreed to send. */
  readonly allowed?: readonly string[];
  /** The only machines that may run it. */
  readonly on?: string[] | undefined;
  /** Replaces the recipe's folder for results. */
  readonly resultsIn?: string | undefined;
}

/** Turns a recipe into jobs that are named after it. Throws a FailureError. */
export async function readRecipe(
  client: SkeinClient,
  job: SavedJob,
  { folder, values, files, download, allowed = [], on, resultsIn }: RecipeInput,
  signal?: AbortSignal,
): Promise<ParsedRecipe> {
  const given = Object.fromEntries(Object.entries(values).filter(([, value]) => value !== ''));
  for (const { name, windowValue } of job.fields) if (windowValue !== undefined) given[name] ??= windowValue;
  // A required pattern needs some value, although the files replace it.
  for (const { name, selectsFiles, value } of job.fields)
    if (selectsFiles === true && value === null && files.length > 0) given[name] ??= '*';
  const parsed = await client.jobFiles.read(
    { text: job.text, name: job.name, folder, replacesCwd: true, values: given },
    signal && { signal },
  );
  const first =
    files.length === 0 ? undefined : parsed.steps.find(({ submission }) => submission.each.type === 'files');
  const steps = parsed.steps.map((step) => ({
    ...step,
    submission: {
      ...(step.name === '' && {
        name: recipeTitle(job),
        recipe: { name: job.name, title: recipeTitle(job), values: given },
      }),
      ...(on && { on }),
      ...step.submission,
      ...(allowed.length > 0 && { inputs: [...step.submission.inputs, ...allowed] }),
      ...(step === first && overFiles(step.submission, folder, files)),
      ...(resultsIn !== undefined && { outputFolder: resultsIn }),
      ...(download === true && step.submission.uses !== undefined && { download }),
    },
  }));
  return { ...parsed, steps };
}

const withoutEndSlash = (path: string): string => path.replace(/[\\/]+$/, '');

const isSameFolder = (one: string, other: string): boolean => withoutEndSlash(one) === withoutEndSlash(other);

const isAbsolute = (path: string): boolean => /^(?:[a-z]:)?[\\/]/i.test(path);

/** The chosen files are in `folder`, even if the recipe runs in another one, which may have files of the same names. */
function overFiles({ cwd, outputFolder }: Submission, folder: string, files: readonly string[]) {
  const type = 'files' as const;
  if (isSameFolder(cwd, folder)) return { each: { type, globs: [...files] } };
  const globs = files.map((file) => (isAbsolute(file) ? file : `${withoutEndSlash(folder)}/${file}`));
  return { each: { type, globs }, outputFolder: outputFolder ?? folder };
}

export interface Place {
  readonly use: 'runs' | 'files' | 'results';
  readonly path: string;
}

/** The places other than `folder` in which a recipe runs, finds files or puts results. */
export function otherPlaces({ steps, later }: ParsedRecipe, folder: string): readonly Place[] {
  const isInside = (path: string): boolean =>
    ['/', '\\'].some((separator) => path.startsWith(withoutEndSlash(folder) + separator));
  const leavesFolder = (path: string): boolean =>
    path.split(/[\\/]/).includes('..') || (isAbsolute(path) && !isInside(path));
  const watched = later?.when.type === 'watch' ? [later.when.text] : [];
  const places = steps.flatMap(({ submission: { cwd, outputFolder = cwd, each, inputs = [] } }): Place[] => [
    { use: 'runs', path: cwd },
    ...[...(each?.type === 'files' ? each.globs : []), ...inputs, ...watched]
      .filter(leavesFolder)
      .map((path) => ({ use: 'files' as const, path })),
    ...(outputFolder !== cwd && leavesFolder(outputFolder) ? [{ use: 'results' as const, path: outputFolder }] : []),
  ]);
  const others = places.filter(({ path }) => !isSameFolder(path, folder));
  return [...new Map(others.map((place) => [`${place.use} ${place.path}`, place])).values()];
}

/** Lets the steps that check their files convert damaged ones. */
export const allowingDamage = (recipe: ParsedRecipe): ParsedRecipe => ({
  ...recipe,
  steps: recipe.steps.map((step) =>
    step.submission.verify === true ? { ...step, submission: { ...step.submission, allowDamaged: true } } : step,
  ),
});

/** A recipe of one step as a watch on the files that arrive in `input.folder` from now on. Throws a FailureError. */
export async function readWatch(
  client: SkeinClient,
  job: SavedJob,
  input: RecipeInput,
): Promise<[Submission, JobSchedule]> {
  const { path: folder } = await client.files.look({ path: input.folder });
  const [step] = (await readRecipe(client, job, { ...input, folder })).steps;
  if (step === undefined) throw new Error(`${job.name} has no step`);
  const extensions = [...acceptedExtensions(job)].join(',');
  const text = extensions === '' ? '*' : `(?i)*.${extensions.includes(',') ? `{${extensions}}` : extensions}`;
  // A watch looks at its job's folder.
  const submission = { ...step.submission, cwd: folder };
  return [submission, { when: { type: 'watch', text }, missed: 'skip', overlap: false }];
}
