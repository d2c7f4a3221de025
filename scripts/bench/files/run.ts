/**
 * File benchmark: times the transfer of inputs to a worker and of results back, compared with common copy tools, which
 * use a private sshd. All systems alternate within the same run.
 */
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { runIsolated } from '../../chaos/isolation.ts';
import { runRecordingFailure } from '../record-failure.ts';
import { withTempFolder } from '../cleanup.ts';
import { hostInfo } from '../host-info.ts';
import { logProgress, quantile, round } from '../measure.ts';
import { renderTable } from '../report-table.ts';
import { insideVariable, createThrottledHosts, whyLinksUnavailable, type BenchHost } from './throttled-links.ts';
import type { FilesOptions } from './options.ts';
import { transferScenarios } from './scenarios.ts';
import { missingCopyTools } from './copy-tools.ts';
import { RoundRunner } from './round-runner.ts';
import { startSshd, type Sshd } from './sshd.ts';
import { transferSystems, fileReportRows, type FileResults } from './targets.ts';

const machinesMax = 1 + Math.max(...transferScenarios.map(({ workers }) => workers));

/** Runs the requested rows. Prints the table to standard error and one JSON document to standard output. */
export async function runFiles(options: FilesOptions): Promise<number> {
  if (options.linkMegabits === null) return measure(options, []);
  if (process.env[insideVariable] !== undefined)
    return measure(options, createThrottledHosts(machinesMax, options.linkMegabits));
  const reason = whyLinksUnavailable();
  if (reason !== null) throw new Error(`no links of their own for machines here: ${reason}`);
  const script = fileURLToPath(new URL('../bench.ts', import.meta.url));
  // The child uses this as its temporary folder, so its files are removed even if it is killed.
  const folder = await mkdtemp(join(tmpdir(), 'skein-links-'));
  try {
    return await runIsolated(script, process.argv.slice(2), { [insideVariable]: 'yes', TMPDIR: folder });
  } finally {
    await rm(folder, { recursive: true, force: true, maxRetries: 5 });
  }
}

async function measure(options: FilesOptions, hosts: readonly BenchHost[]): Promise<number> {
  const from = performance.now();
  const results: FileResults = { values: {}, busyPercent: [], failed: [] };
  const missing = options.rivals ? missingCopyTools() : [];
  const servers: Sshd[] = [];
  await withTempFolder('files', servers, async (folder, cleanup) => {
    if (options.rivals && missing.every(({ name }) => name === 'rsync'))
      await runRecordingFailure(
        results,
        'the server for ssh',
        async () => void servers.push(await startSshd(folder, hosts)),
      );
    const all = new RoundRunner(options, hosts, servers, results);
    for (const part of transferScenarios.filter(({ rows }) => rows.some((row) => options.rows.includes(row))))
      await runRecordingFailure(results, part.rows.join(' and '), () => all.run(part, cleanup));
  });
  const lines = fileReportRows(results, options);
  if (lines.length > 0) logProgress(`\n${renderTable(transferSystems, lines)}\n`);
  const busy = quantile(results.busyPercent, 0.5);
  if (busy > 25)
    logProgress(`other programs kept ${busy} % of the processors busy: ratios say something, times do not`);
  for (const { name, missing: how } of missing) logProgress(`not installed: ${name} (${how})`);
  for (const { what, why } of results.failed) logProgress(`FAILED: ${what}: ${why}`);
  const document = {
    v: 1,
    kind: 'FilesBench',
    at: new Date().toISOString(),
    seconds: round((performance.now() - from) / 1_000, 0),
    machine: hostInfo(),
    caveats: [
      'all machines are processes of this one: they share its processors, disk and memory, and so do both ends of the rivals',
      'random files that are new in each round; the disk is synced before each turn, and only Skein syncs within its own',
    ],
    options,
    /** Time for an ssh connection that runs a no-op. Every competitor's time includes it. */
    sshConnectSeconds: servers[0]?.connectSeconds ?? null,
    missing,
    ...results,
    table: lines,
  };
  process.stdout.write(`${JSON.stringify(document, null, 2)}\n`);
  return results.failed.length === 0 ? 0 : 1;
}
