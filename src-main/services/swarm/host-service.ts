import { env, execPath } from 'node:process';
import type { SkeinServices } from '../../api/service-interfaces.ts';
import type { Clock } from '../../ports/clock.ts';
import type { DesktopActivity } from '../../ports/owner-activity.ts';
import { version } from '../../../shared/domain/version.ts';
import { gpuVariablesOf } from '../../../shared/domain/gpu-variables.ts';

/** The desktop app reports every few seconds, so after this long it has quit. */
const reportValidMs = 15_000;
/** Lets the answer reach the caller first. */
const restartDelayMs = 500;

export interface HostOptions {
  readonly clock: Clock;
  readonly process: () => { readonly isReplaced: boolean; readonly args: readonly string[] };
  readonly restart: () => void;
  /** Checks that the installed version starts, and returns how to restart with it. Throws a FailureError. */
  readonly checkInstalled?: (() => Promise<{ readonly version: string; readonly load: () => void }>) | undefined;
  readonly recentLog: () => readonly string[];
  readonly onSleep: (isAsleep: boolean) => Promise<void>;
}

export interface Host {
  readonly service: Omit<SkeinServices['host'], 'watch'>;
  /** The desktop app's current report; null if no app is attached. */
  readonly desktopSigns: () => Promise<DesktopActivity | null>;
}

export function createHost({ clock, process, restart, checkInstalled, recentLog, onSleep }: HostOptions): Host {
  const startedAt = clock.wall();
  let report: { readonly signs: DesktopActivity; readonly at: number } | null = null;
  return {
    desktopSigns: async () => (report !== null && clock.now() - report.at < reportValidMs ? report.signs : null),
    service: {
      process: async (input) => {
        const installedVersion = input?.checkInstalled === true ? (await checkInstalled?.())?.version : undefined;
        const { isReplaced, args } = process();
        return {
          version,
          installedVersion,
          isReplaced,
          executable: execPath,
          args: [...args],
          startedAt,
          gpuVariables: gpuVariablesOf(env),
        };
      },
      restart: async (input) => {
        const installed = input?.installed === true ? await checkInstalled?.() : undefined;
        clock.setTimer(restartDelayMs, installed?.load ?? restart);
        return null;
      },
      log: async () => ({ lines: [...recentLog()] }),
      reportUse: async (signs) => {
        report = { signs, at: clock.now() };
        return null;
      },
      reportSleep: async ({ isAsleep }) => {
        await onSleep(isAsleep);
        return null;
      },
    },
  };
}
