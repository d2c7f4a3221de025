import { existsSync, writeSync } from 'node:fs';
import { join } from 'node:path';
import { setFlagsFromString } from 'node:v8';
import { english } from '../../../shared/language/message.ts';
import { createSkein, openJsonLogger } from '../../compose/compose.ts';
import { FailureError, type Failure } from '../../../shared/domain/failure.ts';
import { escapeJsonControls, escapeControls } from '../../../shared/domain/escape-controls.ts';
import { removeTree } from '../../os/own-folders.ts';
import { holdProgramFiles, programCopies } from '../../os/program-files.ts';
import { removeFile } from '../../os/single-files.ts';
import type { Logger } from '../../ports/logger.ts';
import { followStoredPath } from '../../windows/stored-path.ts';
import { libSystem } from '../../os/libsystem.ts';
import { win32 } from '../../windows/win32.ts';
import { dropInheritedDescriptors } from './inherited-descriptors.ts';
import { updateLaunchAgent } from '../launch-agent.ts';
import { rootFolder } from '../working-folder.ts';
import { isNodeAnswering } from './control-socket.ts';
import { claimHome } from './home-claim.ts';
import { InstalledVersion, runTrial, trialFlag } from './installed-version.ts';
import { startNodeHost, type NodeHost } from './node-host.ts';
import { parseNodeOptions, type NodeOptions } from './node-options.ts';
import { saveStateMs } from '../../../shared/domain/task.ts';
import { installationAt } from '../../../shared/domain/installation.ts';
import { homeFiles, homeActions } from '../home-folder.ts';
import { followParent, replaceProcess, stopFileWorkers } from '../../compose/trial-start.ts';
import { trimLog } from './trim-log.ts';
import { RecentLog } from './recent-log.ts';
import { deleteData, refuseIfNeeded } from './delete-data.ts';
import { exitOnUncaughtErrors } from './uncaught-errors.ts';
import { refuseTakenNames } from '../taken-names.ts';
import { takenNames } from '../../compose/stopped-home.ts';

/** A shutdown that takes longer than this is cut short. Nothing is lost, because all acknowledged data is on disk. */
const stopWithinMs = 10_000 + 2 * saveStateMs;

/** By default V8 lets the heap grow to four times its live data between collections, which is a gigabyte for a job with 50,000 files. */
setFlagsFromString('--heap-growing-percent=50');

const installed = new InstalledVersion(import.meta.filename);
/** The command that starts the node reads what it has added to the log if it fails, so nothing is trimmed before. */
let isReady = false;

interface Restart {
  readonly options: NodeOptions;
  /** Identifies the installed version to load; null to keep the running one. */
  readonly checkedStamp: string | null;
}

/** Runs the node until it is asked to stop. */
async function run(options: NodeOptions): Promise<void> {
  dropInheritedDescriptors();
  if (!import.meta.filename.endsWith('.ts')) holdProgramFiles(import.meta.dirname);
  process.chdir(rootFolder());
  refuseTakenNames(options.home, await takenNames(options.home));
  const recent = await RecentLog.open(join(options.home, homeFiles.log));
  const log = openJsonLogger({
    path: null,
    level: options.logLevel,
    fields: { pid: process.pid },
    onLine: (line) => {
      recent.add(line);
      if (isReady) trimLog(join(options.home, homeFiles.log), process.stderr.fd);
    },
  });
  const stop = Promise.withResolvers<string>();
  watchProcess(log, stop.resolve);
  if (process.platform === 'win32' && win32() === null)
    log.warn(
      'koffi cannot be loaded: detached programs can outlive their tasks, and --memory and --cores are not enforced',
    );
  if (process.platform === 'darwin' && libSystem() === null)
    log.warn('koffi cannot be loaded: files with tags or an access list of their own cannot be replaced');
  if (process.platform === 'win32') followStoredPath();
  const tryClaim = () => claimHome(options.home, () => isNodeAnswering(options.home));
  const claim = await tryClaim().catch(async (error: unknown) => {
    if (!(error instanceof FailureError) || error.failure.code !== 'disk-full') throw error;
    await removeFile(join(options.home, 'reserve'));
    return tryClaim();
  });
  await updateLaunchAgent(options.home).catch((error: unknown) =>
    log.warn('the launch agent could not be updated', { error: String(error) }),
  );
  let restart: Restart | null = { options, checkedStamp: null };
  // If the installation has changed again since its check, the running version stays.
  while (restart !== null && restart.checkedStamp !== installed.stamp)
    restart = await runOnce(restart.options, log, recent, stop);
  await removeProgramCopies();
  await claim.release();
  if (restart !== null && (await Promise.race([stop.promise, Promise.resolve(null)])) === null)
    await replaceProcess([...installed.command, ...argumentsFor(restart.options)], stop.promise);
  // Exit explicitly, so that leftover handles cannot keep a stopped node alive.
  process.exit(0);
}

async function removeProgramCopies(): Promise<void> {
  if (programCopies().length === 0) return;
  await stopFileWorkers();
  await Promise.allSettled(programCopies().map(removeTree));
}

/** Starts the node and runs it until it stops. Returns the restart, if one was requested. */
async function runOnce(
  options: NodeOptions,
  log: Logger,
  recent: RecentLog,
  stop: PromiseWithResolvers<string>,
): Promise<Restart | null> {
  const restart = Promise.withResolvers<null>();
  let checkedStamp: string | null = null;
  const skein = await createSkein({
    home: options.home,
    ...withoutUndefined({
      name: options.name,
      listenHost: options.listenHost,
      port: options.port,
      sessionTtlMs: options.sessionTtlMs,
      slots: options.slots,
    }),
    mdns: options.mdns,
    logger: log,
    ...withoutUndefined({ commandLine: commandLine() }),
    micromambaFolder: join(import.meta.dirname, 'micromamba'),
    watchesSleep: true,
    preparesForTasks: true,
    installation: installationAt(import.meta.dirname),
    recentLog: () => recent.lines,
    process: () => ({ isReplaced: installed.isReplaced, args: process.argv.slice(2) }),
    startAgain: () => restart.resolve(null),
    checkInstalled: async () => {
      const { stamp } = installed;
      const load = (): void => {
        checkedStamp = stamp;
        restart.resolve(null);
      };
      return { version: await installed.check(argumentsFor(options)), load };
    },
  });
  await skein.start();
  const host = await startNodeHost({
    home: options.home,
    services: skein.services,
    bulkOutput: skein.bulkOutput,
    attachToTask: skein.attachToTask,
    serviceCalls: skein.serviceCalls,
    takeUpload: skein.takeUpload,
    resultDownload: skein.resultDownload,
    webPort: options.webPort,
    uiFolder: options.uiFolder ?? builtUi(),
    requestStop: () => stop.resolve('asked to'),
    log,
  });
  announce(host, options);
  isReady = true;

  const cause = await Promise.race([stop.promise, restart.promise]);
  log.info('stopping', { cause: cause ?? 'to start again' });
  const overdue = setTimeout(() => {
    log.error('stopping took too long', { stopWithinMs });
    process.exit(1);
  }, stopWithinMs);
  await skein.drain();
  await host.stop();
  await skein.stop();
  clearTimeout(overdue);
  // The number given with `--slots` may have been changed since.
  return cause === null ? { options: { ...options, slots: skein.slots() }, checkedStamp } : null;
}

/** This process's arguments, followed by those that were relative paths or have been changed since. */
function argumentsFor({ home, uiFolder, slots }: NodeOptions): readonly string[] {
  const args = process.argv.slice(2);
  const given = parseNodeOptions(args, process.env);
  if (given.home !== home) args.push(`--home=${home}`);
  if (given.uiFolder !== uiFolder) args.push(`--ui=${String(uiFolder)}`);
  if (given.slots !== undefined && given.slots !== slots) args.push(`--slots=${String(slots)}`);
  return args;
}

function watchProcess(log: Logger, requestStop: (cause: string) => void): void {
  for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP'] as const) process.on(signal, () => requestStop(signal));
  followParent(() => requestStop('the parent process'));
  // A failure to write the log, as on a full disk, must not crash the node.
  for (const stream of [process.stdout, process.stderr]) stream.on('error', () => undefined);
  exitOnUncaughtErrors(log);
}

function announce(host: NodeHost, options: NodeOptions): void {
  const address = host.web.newAddress();
  const { home } = options;
  const line = options.json
    ? JSON.stringify({ v: 1, kind: 'Ready', pid: process.pid, home, address, control: host.control.path })
    : `skein is ready: ${address}`;
  process.stdout.write(`${line}\n`);
}

/** The folder of the built user interface, next to the bundle or in the source checkout. */
function builtUi(): string | null {
  const candidates = [join(import.meta.dirname, '../renderer'), join(import.meta.dirname, '../../../out/renderer')];
  return candidates.find((candidate) => existsSync(join(candidate, 'index.html'))) ?? null;
}

/** The path of the CLI's entry point, which is next to this folder both in a checkout and in a build. */
function commandLine(): string | undefined {
  const candidates = ['main.ts', 'main.cjs'].map((file) => join(import.meta.dirname, '../cli', file));
  return candidates.find((candidate) => existsSync(candidate));
}

/** Omits undefined values, because an absent option is not the same as an undefined one. */
function withoutUndefined<Options extends Record<string, unknown>>(
  options: Options,
): { [Name in keyof Options]?: Exclude<Options[Name], undefined> } {
  const entries = Object.entries(options).filter(([, value]) => value !== undefined);
  return Object.fromEntries(entries) as { [Name in keyof Options]?: Exclude<Options[Name], undefined> };
}

function report(failure: Failure): void {
  if ([...Object.values<unknown>(homeActions), trialFlag].includes(process.argv[2]))
    return void writeSync(1, JSON.stringify(failure));
  const { code, message, hint = '' } = failure;
  process.stderr.write(
    process.argv.includes('--json')
      ? `${escapeJsonControls(JSON.stringify({ error: { code: code.toUpperCase().replaceAll('-', '_'), message, hint } }))}\n`
      : `skein: ${escapeControls(english(message), '\n')}\n${escapeControls(english(hint), '\n')}\n`,
  );
}

try {
  const [flag, home] = process.argv.slice(2);
  if (flag === homeActions.checkNames && home) refuseTakenNames(home, await takenNames(home));
  else if (flag === homeActions.checkDeparture && home) await refuseIfNeeded(home);
  else if (flag === homeActions.deleteData && home) await deleteData(home);
  else if (flag === trialFlag && home)
    await runTrial(
      parseNodeOptions(process.argv.slice(4), process.env).home,
      home,
      openJsonLogger({ path: null, level: 'error', fields: {} }),
    );
  else await run(parseNodeOptions(process.argv.slice(2), process.env));
} catch (error) {
  const failure: Failure =
    error instanceof FailureError
      ? error.failure
      : {
          code: 'internal',
          message: `the node could not ${process.argv[2] === homeActions.deleteData ? 'delete its data' : 'start'}: ${error instanceof Error ? (error.stack ?? error.message) : String(error)}`,
        };
  report(failure);
  process.exit(failure.code === 'bad-input' ? 2 : 1);
}
