/** Recognises input files that probably hold secrets, so that they are not sent to other machines unnoticed. */
import { readFile } from 'node:fs/promises';
import { extname, sep } from 'node:path';
import { formatStamp } from '../../../../shared/domain/file-stamp.ts';
import { toFsPath } from '../../../os/fs-path.ts';
import { forEachConcurrently } from '../../common/concurrency.ts';
import { isInGitFolder } from '../paths/relative-paths.ts';
import type { SelectedFile } from './folder-walk.ts';

/** The ends of paths that hold private keys, or stores of them. */
const keyPaths = [
  /id_(rsa|dsa|ecdsa|ed25519)[^/]*|ssh_host_\w+_key/,
  /[^/]+\.(ppk|p8|p12|pfx|jks|keystore|kdbx?|keychain(-db)?)/,
  /\.(ssh|gnupg|password-store)\/.+/,
];
/** The ends of paths that usually hold passwords, tokens or private keys. */
const secretPaths = [
  ...keyPaths,
  /\.env(rc|[._*-][^/]*)?|[^/]+\.env/,
  /[^/]+\.(pem|key|ovpn|tfstate(\.backup)?)/,
  /\.(npmrc|netrc|pypirc|pgpass|my\.cnf|htpasswd|git-credentials|vault-token|s3cfg)|_netrc/,
  /\.?(credentials|secrets?)(\.(json|ya?ml|toml|ini|txt))?|(client_secret|service[-_]account)[^/]*\.json/,
  /\.kube\/config|kubeconfig|\.docker\/config\.json|rclone\.conf/,
  // What browsers and password managers store and export, and the lists that people keep by hand.
  /[^/]*(passwords|passw(ö|o\u0308|oe)rter|kennw(ö|o\u0308|oe)rter)[^/]*\.(csv|tsv|txt|json|xml|xlsx?|ods|docx?|odt|pdf|md)/,
  /(bitwarden|lastpass|1password|dashlane|keepass)[^/]*\.(csv|json|xml)|[^/]+\.(1pux|1pif)|logins\.(csv|json)|key[34]\.db|Login Data/,
  /\.?(password|passwort|token|(api|access|secret)[-_]?(key|token)s?)(\.(txt|json|csv))?|[^/]*_accessKeys\.csv|wallet\.dat/,
];
const endingWith = (patterns: readonly RegExp[]): RegExp =>
  new RegExp(`(?:^|/)(?:${patterns.map(({ source }) => source).join('|')})$`, 'i');
const keyPath = endingWith(keyPaths);
const secretPath = endingWith(secretPaths);
const harmlessPath =
  /[._-](example|sample|template)$|\.(dist|defaults|pub)$|(^|\/)(known_hosts|(example|sample)\.env)$/i;

/** No private key is larger. A larger `.key` file is a Keynote presentation. */
const keyBytesMax = 64 * 1_024;
/**
 * Matches a key header followed by a line break, real or JSON-escaped; a script that merely mentions the header has no
 * key after it.
 */
const privateKey = /-----BEGIN [A-Z ]*PRIVATE KEY( BLOCK)?-----(\r?\n|\\n)/;
/** The key of a job file, in YAML or JSON. Whoever knows the address can post to it. */
const webhookAddress = /\bwebhook["']?\s*:\s*(&\S+\s+)?["']?https?:\/\//;

const checkedMax = 100_000;
/** Caches the paths that match no secret pattern, since every submission of a project checks all its paths. */
const ordinaryPaths = new Set<string>();

export function isSecretName(path: string): boolean {
  if (ordinaryPaths.has(path)) return false;
  const slashed = path.replaceAll(sep, '/');
  if (secretPath.test(slashed) && !harmlessPath.test(slashed)) return true;
  if (ordinaryPaths.size === checkedMax) ordinaryPaths.clear();
  ordinaryPaths.add(path);
  return false;
}

export const isKeyName = (path: string): boolean => isSecretName(path) && keyPath.test(path.replaceAll(sep, '/'));

/** Judges by name only, including the name of a symlink's target. */
export function looksSecret({ path, absolute, bytes }: SelectedFile): boolean {
  const isPresentation = bytes > keyBytesMax && /\.key$/i.test(path);
  return !isPresentation && (isSecretName(path) || isSecretName(absolute));
}

/** Files of these kinds hold secrets often, but not always. Each has a test for contents that are certainly none. */
const harmlessContents: readonly (readonly [RegExp, (text: string) => boolean])[] = [
  [/\.pem$/i, (text) => /-----BEGIN (CERTIFICATE|PUBLIC KEY)/.test(text) && !text.includes('PRIVATE KEY')],
  [/\.npmrc$/i, (text) => /^\s*[\w@:-]+\s*=/m.test(text) && !/auth|password|token|key|:\/\/[^\s/]*@/i.test(text)],
];

/** A project may have very many JSON files, so they are searched only for a job that has a webhook. */
export const jobFileNamesFor = (hasWebhook: boolean): RegExp => (hasWebhook ? /\.(ya?ml|json)$/i : /\.ya?ml$/i);

const readsAtOnce = 16;
/** The stamps of files in which a search found nothing, so that a project's unchanged files are not read for each job. */
const checked = new Set<string>();

/**
 * Judges by names and contents. Keys often have no extension, and reading all files would take long, so only those files
 * and the ones at `suspects` are searched for a private key. Those that match `jobFileNames` are searched for a webhook.
 */
export async function findSecrets(
  files: readonly SelectedFile[],
  suspects: ReadonlySet<string>,
  jobFileNames?: RegExp,
): Promise<readonly SelectedFile[]> {
  const isSuspect = ({ path }: SelectedFile): boolean => suspects.has(path) || mayBeKey(path);
  const candidates = files.filter(
    (file) => isSuspect(file) || jobFileNames?.test(file.path) === true || looksSecret(file),
  );
  const secrets = new Set<SelectedFile>();
  await forEachConcurrently(candidates, readsAtOnce, async (file) => {
    if (await isSecret(file, isSuspect(file), jobFileNames, readText)) secrets.add(file);
  });
  return candidates.filter((file) => secrets.has(file));
}

/** Like `findSecrets` for one file, whose content `read` supplies as Latin-1. Tells keys from the other secrets. */
export async function secretKindOf(
  file: SelectedFile,
  jobFileNames: RegExp | undefined,
  read: TextReader,
): Promise<'key' | 'secret' | null> {
  if (!(await isSecret(file, mayBeKey(file.path), jobFileNames, read))) return null;
  return (await isKey(file, read)) ? 'key' : 'secret';
}

/** Whether a file that is a secret is a private key. */
export const isKey = async (file: SelectedFile, read: TextReader = readText): Promise<boolean> =>
  isKeyName(file.path) || contains(file, privateKey, read);

type TextReader = (file: SelectedFile) => Promise<string>;

const readText: TextReader = ({ absolute }) => readFile(toFsPath(absolute), 'latin1').catch(() => '');

const mayBeKey = (path: string): boolean => extname(path) === '' && !isInGitFolder(path);

async function isSecret(
  file: SelectedFile,
  mayHaveKey: boolean,
  jobFileNames: RegExp | undefined,
  read: TextReader,
): Promise<boolean> {
  if (looksSecret(file)) return mayHoldSecret(file, read);
  if (mayHaveKey && (await contains(file, privateKey, read))) return true;
  return jobFileNames?.test(file.path) === true && contains(file, webhookAddress, read);
}

async function mayHoldSecret(file: SelectedFile, read: TextReader): Promise<boolean> {
  const isHarmless = harmlessContents.find(([name]) => name.test(file.path))?.[1];
  return isHarmless === undefined || file.bytes > 16 * keyBytesMax || !isHarmless(await read(file));
}

/** Finds private keys under any name, such as `deploy`. */
export const containsPrivateKey = (file: SelectedFile): Promise<boolean> => contains(file, privateKey, readText);

async function contains(file: SelectedFile, secret: RegExp, read: TextReader): Promise<boolean> {
  const stamp = `${file.absolute}\0${formatStamp(file, 'contents')}\0${secret.source}`;
  if (file.bytes > keyBytesMax || checked.has(stamp)) return false;
  if (secret.test(await read(file))) return true;
  if (checked.size === checkedMax) checked.clear();
  checked.add(stamp);
  return false;
}
