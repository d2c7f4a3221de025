import { createReadStream } from 'node:fs';
import { stat } from 'node:fs/promises';
import { arch, availableParallelism, release, totalmem, type } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { app } from 'electron';
import { failureOf, type SkeinClient } from '../../../../shared/contract/client.ts';
import type { Finding } from '../../../../shared/contract/diagnosis.ts';
import { homeFiles } from '../../home-folder.ts';
import type { NodeState } from '../node/node-supervisor.ts';
import { redactLogLine, withhold } from './redact-log.ts';

const logBytesMax = 1_024 * 1_024;
const answerMs = 20_000;

/** A report to send to whoever helps, in English like the log. It is needed most when the node does not answer. */
export async function* diagnostics(home: string, node: NodeState): AsyncGenerator<string> {
  const options = { signal: AbortSignal.timeout(answerMs) };
  const ask = async (read: (client: SkeinClient) => Promise<string[]>): Promise<string[]> =>
    node.kind === 'running'
      ? read(node.client).catch((error: unknown) => [`No answer: ${failureOf(error).code}`])
      : [`No answer: the node’s state is “${node.kind}”`];

  yield section('Versions', [
    `Skein ${app.getVersion()}, saved at ${new Date().toISOString()}`,
    `Electron ${process.versions.electron}, Chromium ${process.versions.chrome}`,
    `${type()} ${release()} ${arch()}, ${availableParallelism()} cores, ${Math.round(totalmem() / 2 ** 30)} GiB`,
    ...(await ask(async ({ swarm, peers }) => {
      const { view } = await swarm.overview(undefined, options);
      const machines = view.swarm === null ? [] : (await peers.list(undefined, options)).view.peers;
      return [
        `Node ${view.version}, state of the swarm: ${view.state}`,
        ...machines.map(({ name, id, os, version, state }) => `${name} (${id}): ${version ?? '?'}, ${os}, ${state}`),
      ];
    })),
  ]);
  const findings = await ask(async ({ swarm }) =>
    (await swarm.diagnose(undefined, options)).findings.map(describeFinding),
  );
  yield section('Findings of skein doctor', findings);
  // A node that the system runs as a service may log elsewhere, but it remembers its last lines.
  const recent = node.kind === 'running' ? await node.client.host.log(undefined, options).catch(() => null) : null;
  const lines = [...(await readLog(home).catch(() => [])), ...(recent?.lines ?? [])];
  yield section('Log', [...new Set(lines.filter((line) => line !== '').map(redactLogLine))]);
}

function describeFinding({ state, text: found, next, quoted }: Finding): string {
  const line = `[${state}] ${found} ${next}`;
  return quoted ? line.replaceAll(quoted, withhold(quoted)) : line;
}

const section = (title: string, lines: readonly string[]): string => `# ${title}\n${lines.join('\n')}\n\n`;

async function readLog(home: string): Promise<string[]> {
  const path = join(home, homeFiles.log);
  const start = Math.max(0, (await stat(path)).size - logBytesMax);
  return (await text(createReadStream(path, { start }))).split('\n');
}
