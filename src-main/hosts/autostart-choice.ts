import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { parseJson } from '../../shared/domain/json.ts';
import { removeFile } from '../os/single-files.ts';
import { homeFiles } from './home-folder.ts';

const choices = ['service', 'app', 'off'] as const;

/**
 * What was last set to start a home's node at login: the system's service manager, the desktop app's login item, or nothing.
 * The system alone cannot tell “turned off” from “never turned on”.
 */
type AutostartChoice = (typeof choices)[number];

/** Null if start at login has never been set for this home. */
export async function readAutostartChoice(home: string): Promise<AutostartChoice | null> {
  const text = await readFile(join(home, homeFiles.autostart), 'utf8').catch(() => '');
  const stored = parseJson(text) as { readonly choice?: unknown } | null | undefined;
  return choices.find((choice) => choice === stored?.choice) ?? null;
}

export async function writeAutostartChoice(home: string, choice: AutostartChoice | null): Promise<void> {
  const file = join(home, homeFiles.autostart);
  await (choice === null
    ? removeFile(file)
    : writeFile(file, JSON.stringify({ choice }), { mode: 0o600, flush: true }));
}
