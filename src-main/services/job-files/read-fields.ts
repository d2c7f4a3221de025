import { resolve } from 'node:path';
import type { Submission } from '../../../shared/contract/tasks.ts';
import { eachOf, type EachTyped, type TypedList } from '../../../shared/contract/typed-each.ts';
import { laterOf, type Later, type LaterTyped } from '../../../shared/domain/plan.ts';
import { fieldValue } from '../../../shared/domain/typed-fields.ts';
import { readListFile } from '../../list-file.ts';
import { at, readEntry, type Place, type TextEntry } from './job-text.ts';
import { eachKeys, fieldKeys, kindOf, laterKeys } from './keys.ts';
import { textsOf, typedValue, wordsOf } from './typed-values.ts';

/** What a text says of one job. */
export interface SaidFields {
  readonly submission: Partial<Submission>;
  readonly later: Later | null;
}

/**
 * Reads the keys of one job, with paths against `folder`. Lists in files of their own are only named for a job that follows others,
 * which may make them. Throws `bad-input`, naming the line and the key.
 */
export async function readFields(
  entries: readonly TextEntry[],
  folder: string,
  { place, isStep }: { readonly place: Place; readonly isStep: boolean },
): Promise<SaidFields> {
  /** As the command line would hand them over: by the names of the flags. */
  const typed = new Map<string, unknown>();
  const said: Record<string, unknown> = {};
  /** Of keys that are checked together, the one that the message names. */
  const placeOf = (keys: ReadonlyMap<string, unknown>) => (message: string) => {
    const given = entries.filter(({ key }) => keys.has(key));
    const words: readonly string[] = message.replace(/“.*”/, '').match(/\w[\w-]*/g) ?? [];
    return place((given.find(({ key }) => words.includes(key)) ?? given[0])?.line ?? 1);
  };
  for (const whole of entries)
    readEntry(whole, place, (entry) => {
      if (entry.key === 'command') said['argv'] = wordsOf(entry);
      else typed.set(entry.key, typedValue(kindOf(entry.key), entry));
      const field = fieldKeys.get(entry.key);
      if (field !== undefined) said[field.name] = fieldValue(field.kind, typed.get(entry.key), typingOf(entry, folder));
    });
  const isFollowing = isStep || typed.has('after') || typed.has('gather');
  const isInline = entries.some(({ key, value }) => key === 'each-line' && Array.isArray(value));
  const list = isFollowing && !isInline ? listIn(typed, folder) : undefined;
  const each = list ? undefined : await at(placeOf(eachKeys), () => readEach(entries, typed, folder));
  const later = await at(placeOf(laterKeys), () => laterOf(underFlags<LaterTyped>(typed, laterKeys), ''));
  return { submission: { ...said, ...(list && { list }), ...(each && { each }) }, later };
}

const typingOf = ({ key }: TextEntry, folder: string): Parameters<typeof fieldValue>[2] => ({
  name: key,
  folder: (path) => resolve(folder, path),
  // It may be read elsewhere, and later.
  variable: () => undefined,
});

function listIn(typed: ReadonlyMap<string, unknown>, folder: string): Submission['list'] {
  const [lines, rows, encoding] = ['each-line', 'each-row', 'encoding'].map((key) => typed.get(key));
  const path = lines ?? rows;
  const others = [...typed.keys()].filter((key) => eachKeys.has(key) && key !== 'encoding' && key !== 'no-header');
  if (typeof path !== 'string' || path.includes('\n') || others.length > 1) return undefined;
  const type = lines === undefined ? 'rows' : 'lines';
  return {
    type,
    path: resolve(folder, path),
    ...(typeof encoding === 'string' ? { encoding } : {}),
    ...headerOf(typed),
  };
}

const headerOf = (typed: ReadonlyMap<string, unknown>): { readonly header?: boolean } =>
  typed.get('no-header') === true ? { header: false } : {};

async function readEach(
  entries: readonly TextEntry[],
  typed: ReadonlyMap<string, unknown>,
  folder: string,
): Promise<Submission['each']> {
  const [only, more] = entries.filter(({ key }) => eachKeys.has(key));
  if (only?.key === 'each-line' && Array.isArray(only.value) && more === undefined)
    return { type: 'lines', lines: textsOf(only) };
  return eachOf(
    { ...underFlags<EachTyped>(typed, eachKeys), ...headerOf(typed) },
    {
      dashes: '',
      // A table of several lines stands in the text itself.
      readList: async (list: TypedList) =>
        list.source.includes('\n') ? list.source : readListFile(resolve(folder, list.source), list),
    },
  );
}

/** Those of `keys` that were given, as commander names them. */
const underFlags = <Typed>(typed: ReadonlyMap<string, unknown>, keys: ReadonlyMap<string, unknown>): Typed =>
  Object.fromEntries(
    [...typed].filter(([key]) => keys.has(key)).map(([key, value]) => [camelCase(key), value]),
  ) as Typed;

const camelCase = (key: string): string => key.replace(/-./g, (dashed) => dashed.slice(1).toUpperCase());
