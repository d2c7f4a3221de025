import { BrowserWindow, dialog, type MessageBoxOptions } from 'electron';
import { failureOf } from '../../../shared/contract/client.ts';
import type { Failure } from '../../../shared/domain/failure.ts';
import { t, translated } from '../../../shared/language/words.ts';

/**
 * Shows a message box and returns the chosen key of `answers`: the first is the default, the last is Escape. The box is
 * attached to the window if that is visible, because on macOS a box without a parent blocks the process, and with it
 * the page's connection.
 */
async function ask<Answer extends string>(
  options: Pick<MessageBoxOptions, 'type' | 'message' | 'detail'>,
  answers: Readonly<Record<Answer, string>>,
): Promise<Answer> {
  const buttons = Object.values<string>(answers);
  const box = { ...options, title: 'Skein', buttons, defaultId: 0, cancelId: buttons.length - 1, noLink: true };
  const parent = BrowserWindow.getAllWindows().find((window) => window.isVisible() && !window.isMinimized());
  const { response } = await (parent === undefined ? dialog.showMessageBox(box) : dialog.showMessageBox(parent, box));
  return Object.keys(answers)[response] as Answer;
}

export const showMessage = (message: string, detail: string, type: 'info' | 'error' = 'info'): Promise<unknown> =>
  ask({ type, message, detail }, { ok: t`OK` });

const detailOf = ({ message, hint = '' }: Failure): string => [message, hint].map(translated).join('\n\n').trim();

/** Waits for something that the user asked for, and shows its failure under `title`. */
export async function reportFailure(title: string, action: Promise<unknown>): Promise<void> {
  await action.catch((error: unknown) => showMessage(title, detailOf(failureOf(error)), 'error'));
}

export const askAfterFailure = (failure: Failure) =>
  ask(
    { type: 'error', message: t`Skein cannot run on this machine now`, detail: detailOf(failure) },
    { retry: t`Try again`, quit: t`Quit`, later: t`JobSchedule` },
  );

const runningText = (running: number): string =>
  running === 0 ? '' : running === 1 ? t`1 task is running here.` : t`${running} tasks are running here.`;

export const askBeforeQuit = (running: number) =>
  ask(
    {
      type: 'question',
      message: t`Keep working in the background?`,
      detail:
        `${runningText(running)} ${t`This machine can stay in the swarm and run tasks while the app is closed. If you stop it, other machines take over what can be run again.`}`.trim(),
    },
    { background: t`Keep working`, stop: t`Stop and quit`, cancel: t`Cancel` },
  );

export const askBeforeRestart = (running: number) =>
  ask(
    {
      type: 'question',
      message: t`An older version of Skein is running in the background`,
      detail: `${runningText(running)} ${t`Restart it to finish the update. Interrupted tasks start again.`}`.trim(),
    },
    { restart: t`Restart`, later: t`JobSchedule` },
  );

export const askBeforeOpening = (url: URL) =>
  ask(
    { type: 'question', message: t`Open ${url.host} in the browser?`, detail: url.href },
    { open: t`Open`, cancel: t`Cancel` },
  );

/** Some Linux desktops show no tray, where a hidden window would look like a closed app. */
export const askBeforeHiding = () =>
  ask(
    {
      type: 'question',
      message: t`Keep Skein running in the background?`,
      detail: t`This machine then stays in the swarm. Starting Skein again always shows the window.`,
    },
    { hide: t`Keep running`, stop: t`Stop and quit`, cancel: t`Cancel` },
  );
