import { createHash } from 'node:crypto';
import { once } from 'node:events';
import { createServer, type RequestListener, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { gunzipSync, zstdCompressSync } from 'node:zlib';
import { tarGzip, zip } from '../../../scripts/package/package-archives.ts';

interface Package {
  name: string;
  version?: string;
  subdir?: string;
  depends?: string[];
  /** By path. All are executable. */
  files: Record<string, string>;
  /** Unpacking fails, as it does for a package with links on Windows. */
  cannotBeUnpacked?: boolean;
}

const tar = async (files: Record<string, string>) =>
  zstdCompressSync(
    gunzipSync(
      await tarGzip(Object.entries(files).map(([path, text]) => ({ path, bytes: Buffer.from(text), isProgram: true }))),
    ),
  );

/** A conda channel on loopback. Each machine has an address of its own, so that it can be cut off and its downloads counted. */
export async function localChannel(packages: Package[]) {
  const archives = new Map<string, Uint8Array>();
  const records = await Promise.all(
    packages.map(async ({ name, version = '1.0', subdir = 'noarch', depends = [], files, cannotBeUnpacked }) => {
      const index = {
        name,
        version,
        build: '0',
        build_number: 0,
        depends,
        subdir,
        ...(subdir === 'noarch' && { noarch: 'generic' }),
      };
      const paths = Object.entries(files).map(([_path, text]) => ({
        _path,
        path_type: 'hardlink',
        size_in_bytes: Buffer.byteLength(text),
      }));
      const info = {
        'info/index.json': JSON.stringify(index),
        'info/paths.json': JSON.stringify({ paths, paths_version: 1 }),
      };
      const conflicting = cannotBeUnpacked && { file: 'a', 'file/below': 'b' };
      const stem = `${name}-${version}-0`;
      const bytes = await zip([
        { path: 'metadata.json', bytes: Buffer.from('{"conda_pkg_format_version": 2}') },
        { path: `info-${stem}.tar.zst`, bytes: await tar({ ...info, ...conflicting }) },
        {
          path: `pkg-${stem}.tar.zst`,
          bytes: await tar(files),
        },
      ]);
      archives.set(`${subdir}/${stem}.conda`, bytes);
      return [
        `${stem}.conda`,
        { ...index, size: bytes.length, sha256: createHash('sha256').update(bytes).digest('hex') },
      ] as const;
    }),
  );
  const downloads: string[] = [];
  const offline = new Set<string>();
  /** Files that are not published yet, and the names of the channels that were asked for. */
  const unlisted = new Set<string>();
  const asked = new Set<string>();
  /** By machine: what it gets instead of an archive. */
  const answers = new Map<string, (response: ServerResponse, archive: Uint8Array) => unknown>();
  const serve: RequestListener = ({ url = '', method }, response) => {
    const [, machine = '', name = '', subdir = '', file = ''] = url.split('/');
    asked.add(name);
    if (offline.has(machine)) return void response.destroy();
    const listed = {
      'packages.conda': Object.fromEntries(
        records.filter(([archive, record]) => record.subdir === subdir && !unlisted.has(archive)),
      ),
    };
    const body =
      file === 'repodata.json'
        ? JSON.stringify({ info: { subdir }, packages: {}, ...listed })
        : archives.get(`${subdir}/${file}`);
    const answer = answers.get(machine);
    if (answer !== undefined && typeof body === 'object') return void answer(response, body);
    if (method === 'GET' && body !== undefined && file !== 'repodata.json') downloads.push(`${machine} ${file}`);
    response.writeHead(body === undefined ? 404 : 200).end(body);
  };
  const server = createServer(serve).listen(0, '127.0.0.1');
  await once(server, 'listening');
  const address = (machine: string) => `http://127.0.0.1:${(server.address() as AddressInfo).port}/${machine}`;
  return {
    archives,
    answers,
    serve,
    downloads,
    offline,
    unlisted,
    asked,
    address,
    close: () => void server.close().closeAllConnections(),
  };
}
