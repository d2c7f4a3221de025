import type { FencingToken, LockName, SessionId } from './ids.ts';

/**
 * One grant of a lock, which a write carries so that it is refused once that grant has ended. The token alone would not do,
 * because readers and permits that were granted together share it.
 */
export interface Fence {
  readonly name: LockName;
  readonly token: FencingToken;
  readonly session: SessionId;
}

/** The most fences of one write. */
export const fencesMax = 64;

/** Passes the fences of a command or task to its processes, separated by spaces. */
export const fencesVariable = 'SKEIN_FENCES';

export const fencesIn = (env: Readonly<Record<string, string | undefined>>): string[] =>
  env[fencesVariable]?.match(/\S+/g) ?? [];

/** Clients pass this text on without reading it. */
export const formatFence = ({ name, token, session }: Fence): string => formatQuery({ lock: name, token, session });

/** Makes a fence apply only for as long as the file `marker` exists. */
export const withMarker = (fence: string, marker: string): string => `${fence}&${formatQuery({ marker })}`;

const formatQuery = (fields: Readonly<Record<string, string | number>>): string =>
  Object.entries(fields)
    .map(([name, value]) => `${name}=${encodeURIComponent(String(value).toWellFormed())}`)
    .join('&');
