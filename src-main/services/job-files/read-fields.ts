import { resolve } from 'node:path';
import type { Submission } from '../../../shared/contract/submission.ts';
import { parseEachOptions, type EachOptions, type ListSource } from '../../../shared/contract/each-options.ts';
import { parseScheduleOptions, type JobSchedule, type ScheduleOptions } from '../../../shared/domain/plan.ts';
import { parseFieldValue } from '../../../shared/domain/job-field-values.ts';
import { english, type Text } from '../../../shared/language/message.ts';
import { readListFile } from '../../os/read-list-file.ts';
import { withErrorLocation, readEntry, type LineLocator, type JobFileEntry } from './yaml-entries.ts';
import { eachKeys, fieldKeys, kindOfKey, scheduleKeys } from './job-file-keys.ts';
import { entryAsStrings, entryAsFlagValue, entryAsArgv, entryAsString } from './entry-values.ts';

/** The fields that a job file sets for one job. */
export interface ParsedJobFields {
  readonly submission: Partial<Submission>;
  readonly later: JobSchedule | null;
}

/**
 * Parses one job's keys, resolving paths against `folder`. For a job with dependencies, list files are only referenced,
 * not read, because earlier jobs may create them. Throws `bad-input`, naming the line and the key.
 */
export async function readFields(
  entries: readonly JobFileEntry[],
  folder: string,
  { place, isStep }: { readonly place: LineLocator; readonly isStep: boolean },
): Promise<ParsedJobFields> {
  /** The values in the form that the command line would provide, keyed by flag name. */
  const rawValues = new Map<string, unknown>();
  const fields: Record<string, unknown> = {};
  /** For keys that are validated together, locates the one that an error message names. */
  const locatorFor = (keys: ReadonlyMap<string, unknown>) => (message: Text) => {
    const given = entries.filter(({ key }) => keys.has(key));
    const words: readonly string[] =
      english(message)
        .replace(/“.*”/, '')
        .match(/\w[\w-]*/g) ?? [];
    return place((given.find(({ key }) => words.includes(key)) ?? given[0])?.line ?? 1);
  };
  for (const whole of entries)
    readEntry(whole, place, (entry) => {
      if (entry.key === 'command') fields['argv'] = entryAsArgv(entry);
      else if (entry.key === 'each-result') fields['eachResult'] = entryAsString(entry);
      else if (entry.key === 'each' && entry.entries.length > 0)
        rawValues.set(entry.key, entry.entries.map(asEachFlag));
      else rawValues.set(entry.key, entryAsFlagValue(kindOfKey(entry.key), entry));
      const field = fieldKeys.get(entry.key);
      if (field !== undefined)
        fields[field.name] = parseFieldValue(field.kind, rawValues.get(entry.key), parseContextFor(entry, folder));
    });
  const hasDependencies = isStep || rawValues.has('after') || rawValues.has('gather');
  const isInline = entries.some(({ key, value }) => key === 'each-line' && Array.isArray(value));
  const file = isInline ? undefined : listFileIn(rawValues, folder);
  const list = hasDependencies ? file : undefined;
  const each = list
    ? undefined
    : await withErrorLocation(locatorFor(eachKeys), () => readEach(entries, rawValues, folder));
  const later = await withErrorLocation(locatorFor(scheduleKeys), () =>
    parseScheduleOptions(asCommanderFlags<ScheduleOptions>(rawValues, scheduleKeys), ''),
  );
  return {
    submission: {
      ...fields,
      ...(list && { list }),
      ...(each && { each }),
      ...(each && file && { origin: { list: file } }),
    },
    later,
  };
}

const parseContextFor = ({ key }: JobFileEntry, folder: string): Parameters<typeof parseFieldValue>[2] => ({
  name: key,
  folder: (path) => resolve(folder, path),
  // Do not resolve environment variables: the file may be read later or on another machine.
  variable: () => undefined,
});

function listFileIn(rawValues: ReadonlyMap<string, unknown>, folder: string): Submission['list'] {
  const [lines, rows, encoding] = ['each-line', 'each-row', 'encoding'].map((key) => rawValues.get(key));
  const path = lines ?? rows;
  const others = [...rawValues.keys()].filter(
    (key) => eachKeys.has(key) && !['encoding', 'no-header', 'null'].includes(key),
  );
  if (typeof path !== 'string' || path.includes('\n') || others.length > 1) return undefined;
  const type = lines === undefined ? 'rows' : 'lines';
  return {
    type,
    path: resolve(folder, path),
    ...(typeof encoding === 'string' ? { encoding } : {}),
    ...headerOf(rawValues),
    ...(rawValues.get('null') === true && { null: true }),
  };
}

const headerOf = (rawValues: ReadonlyMap<string, unknown>): { readonly header?: boolean } =>
  rawValues.get('no-header') === true ? { header: false } : {};

async function readEach(
  entries: readonly JobFileEntry[],
  rawValues: ReadonlyMap<string, unknown>,
  folder: string,
): Promise<Submission['each']> {
  const [only, more] = entries.filter(({ key }) => eachKeys.has(key));
  if (only?.key === 'each-line' && Array.isArray(only.value) && more === undefined)
    return { type: 'lines', lines: entryAsStrings(only) };
  return parseEachOptions(
    { ...asCommanderFlags<EachOptions>(rawValues, eachKeys), ...headerOf(rawValues) },
    {
      dashes: '',
      // A multi-line value is the table itself rather than a file name.
      readList: async (list: ListSource) =>
        list.source.includes('\n') ? list.source : readListFile(resolve(folder, list.source), list),
    },
  );
}

/** The values given for `keys`, under the camel-case names that commander uses. */
const asCommanderFlags = <Typed>(rawValues: ReadonlyMap<string, unknown>, keys: ReadonlyMap<string, unknown>): Typed =>
  Object.fromEntries(
    [...rawValues].filter(([key]) => keys.has(key)).map(([key, value]) => [camelCase(key), value]),
  ) as Typed;

const camelCase = (key: string): string => key.replace(/-./g, (dashed) => dashed.slice(1).toUpperCase());

/** Turns `lr: [0.1, 0.01]` into the flag's `lr=0.1,0.01`. */
const asEachFlag = (list: JobFileEntry): string =>
  `${list.key}=${entryAsStrings(list)
    .map((value) => (Array.isArray(list.value) ? value.replaceAll(',', '\\,') : value))
    .join()}`;
