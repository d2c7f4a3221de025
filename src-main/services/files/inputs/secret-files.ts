/** Recognises input files that probably hold secrets, so that they are not sent to other machines unnoticed. */
import { readFile } from 'node:fs/promises';
import { sep } from 'node:path';
import { toFsPath } from '../../../os/fs-path.ts';
import type { SelectedFile } from './folder-walk.ts';

/** The ends of paths that usually hold passwords, tokens or private keys. */
const secretPaths = [
  /\.env(rc|[._*-][^/]*)?|[^/]+\.env/,
  /id_(rsa|dsa|ecdsa|ed25519)[^/]*|ssh_host_\w+_key/,
  /[^/]+\.(pem|key|ppk|p8|p12|pfx|jks|keystore|kdbx?|keychain(-db)?|ovpn|tfstate(\.backup)?)/,
  /\.(npmrc|netrc|pypirc|pgpass|my\.cnf|htpasswd|git-credentials|vault-token|s3cfg)|_netrc/,
  /\.?(credentials|secrets?)(\.(json|ya?ml|toml|ini|txt))?|(client_secret|service[-_]account)[^/]*\.json/,
  /\.(ssh|gnupg|password-store)\/.+|\.kube\/config|kubeconfig|\.docker\/config\.json|rclone\.conf/,
];
const secretPath = new RegExp(`(?:^|/)(?:${secretPaths.map(({ source }) => source).join('|')})$`, 'i');
const harmlessPath =
  /[._-](example|sample|template)$|\.(dist|defaults|pub)$|(^|\/)(known_hosts|(example|sample)\.env)$/i;

/** No private key is larger. A larger `.key` file is a Keynote presentation. */
const keyBytesMax = 64 * 1_024;
/**
 * Matches a key header followed by a line break, real or JSON-escaped; a script that merely mentions the header has no
 * key after it.
 */
const privateKey = /-----BEGIN [A-Z ]*PRIVATE KEY( BLOCK)?-----(\r?\n|\\n)/;

export function isSecretName(path: string): boolean {
  const slashed = path.replaceAll(sep, '/');
  return secretPath.test(slashed) && !harmlessPath.test(slashed);
}

/** Judges by name only, including the name of a symlink's target. */
export function looksSecret({ path, absolute, bytes }: SelectedFile): boolean {
  const isPresentation = bytes > keyBytesMax && /\.key$/i.test(path);
  return !isPresentation && (isSecretName(path) || isSecretName(absolute));
}

/** Finds private keys under any name, such as `deploy`. */
export async function containsPrivateKey({ absolute, bytes }: SelectedFile): Promise<boolean> {
  return bytes <= keyBytesMax && privateKey.test(await readFile(toFsPath(absolute), 'latin1').catch(() => ''));
}
