import { readFile, realpath } from 'node:fs/promises';
import { extname, join, sep } from 'node:path';
import { protocol, type Session } from 'electron';
import { pageOrigin } from '../../../../shared/contract/desktop-bridge.ts';

const scheme = 'app';

/** The page reaches the node only through its MessagePort, so all network connections are forbidden. */
export const contentSecurityPolicy = [
  "default-src 'none'",
  "script-src 'self'",
  "style-src 'self'",
  "img-src 'self' data:",
  "font-src 'self'",
  "connect-src 'none'",
  "frame-ancestors 'none'",
  "base-uri 'none'",
  "form-action 'none'",
].join('; ');

const contentTypes: Readonly<Record<string, string>> = {
  '.html': 'text/html; charset=utf-8',
  '.js': 'text/javascript; charset=utf-8',
  '.css': 'text/css; charset=utf-8',
  '.svg': 'image/svg+xml',
  '.png': 'image/png',
  '.ico': 'image/x-icon',
  '.woff2': 'font/woff2',
  '.json': 'application/json; charset=utf-8',
};

const commonHeaders: Readonly<Record<string, string>> = {
  'content-security-policy': contentSecurityPolicy,
  'x-content-type-options': 'nosniff',
  'referrer-policy': 'no-referrer',
  'cross-origin-opener-policy': 'same-origin',
  'cross-origin-resource-policy': 'same-origin',
  'cache-control': 'no-store',
};

/** Must run before the app is ready; otherwise the scheme would be opaque, without an origin. */
export function declareAppScheme(): void {
  protocol.registerSchemesAsPrivileged([
    { scheme, privileges: { standard: true, secure: true, supportFetchAPI: true } },
  ]);
}

/** Serves `folder` as `app://skein/` in this session, and nothing outside it. */
export function serveApp(session: Session, folder: string): void {
  session.protocol.handle(scheme, (request) => serveAppFile(request.method, request.url, folder));
}

/** Responds with the file for an `app://skein/…` URL, or with an error. Exported so that its path checks can be tested. */
export async function serveAppFile(method: string, address: string, folder: string): Promise<Response> {
  if (method !== 'GET' && method !== 'HEAD') return refuse(405, 'only GET and HEAD are answered');
  const path = resolveAppPath(address);
  if (path === null) return refuse(400, 'not an address of the app');
  const type = contentTypes[extname(path)];
  if (type === undefined) return refuse(404, 'there is no such page');
  try {
    const root = await realpath(folder);
    const file = await realpath(join(root, path));
    // Also reject symbolic links that lead out of the folder.
    if (!file.startsWith(root + sep)) return refuse(404, 'there is no such page');
    const content = await readFile(file);
    return new Response(method === 'HEAD' ? null : content, {
      status: 200,
      headers: { ...commonHeaders, 'content-type': type },
    });
  } catch {
    return refuse(404, 'there is no such page');
  }
}

/** Returns the relative path that a URL names; null for any other origin, for path traversal and for hidden files. */
function resolveAppPath(address: string): string | null {
  if (!address.startsWith(`${pageOrigin}/`)) return null;
  const raw = address.slice(pageOrigin.length + 1).split(/[?#]/, 1)[0] ?? '';
  let path: string;
  try {
    path = decodeURIComponent(raw);
  } catch {
    return null;
  }
  if (path === '') return 'index.html';
  const parts = path.split('/');
  const isPlain = parts.every((part) => /^[\w][\w.@-]*$/.test(part) && !part.includes('..'));
  return isPlain ? parts.join(sep) : null;
}

function refuse(status: number, message: string): Response {
  return new Response(message, { status, headers: { ...commonHeaders, 'content-type': 'text/plain; charset=utf-8' } });
}
