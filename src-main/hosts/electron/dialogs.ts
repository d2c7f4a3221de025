import { basename, dirname } from 'node:path';
import { BrowserWindow, dialog, type MessageBoxOptions } from 'electron';
import { failureOf } from '../../../shared/contract/client.ts';
import type { Failure } from '../../../shared/domain/failure.ts';
import { t, translated } from '../../../shared/language/i18n.ts';
import { storedText } from '../../../shared/language/message.ts';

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
  ask({ type, message, detail }, { ok: t('desktop.ok') });

const detailOf = ({ message, hint = '' }: Failure): string =>
  [message, hint]
    .map((text) => translated(storedText(text)))
    .join('\n\n')
    .trim();

/** Awaits a user-initiated action, and shows any failure in a dialog under `title`. */
export async function reportFailure(title: string, action: Promise<unknown>): Promise<void> {
  await action.catch((error: unknown) => showMessage(title, detailOf(failureOf(error)), 'error'));
}

export const askAfterFailure = (failure: Failure) =>
  ask(
    { type: 'error', message: t('desktop.cannotRun'), detail: detailOf(failure) },
    { retry: t('common.tryAgain'), quit: t('desktop.quit'), later: t('common.later') },
  );

const runningText = (running: number): string => (running === 0 ? '' : t('desktop.tasksRunningHere', { running }));

export const askBeforeQuit = (facts: {
  running: number;
  hasVote: boolean;
  staysInMenuBar: boolean;
  hasInput: boolean;
}) =>
  ask(
    {
      type: 'question',
      message: t('desktop.quitQuestion'),
      detail: [
        runningText(facts.running),
        facts.staysInMenuBar ? t('desktop.quitDetailMenuBar') : t('desktop.quitDetail'),
        facts.hasVote ? t('desktop.quitWithVote') : '',
        facts.hasInput ? t('desktop.quitLosesInput') : '',
      ]
        .filter(Boolean)
        .join('\n\n'),
    },
    { background: t('desktop.keepWorking'), stop: t('desktop.stopAndQuit'), cancel: t('common.cancel') },
  );

export const askBeforeClosing = () =>
  ask(
    { type: 'warning', message: t('settings.unsavedTitle'), detail: t('settings.unsavedHint') },
    { close: t('settings.closeAnyway'), stay: t('settings.keepEditing') },
  );

export const askBeforeRestart = (running: number) =>
  ask(
    {
      type: 'question',
      message: t('desktop.olderVersionRunning'),
      detail: `${runningText(running)} ${t('desktop.restartToUpdate')}`.trim(),
    },
    { restart: t('desktop.restart'), later: t('common.later') },
  );

export const askBeforeOpening = (url: URL) =>
  ask(
    { type: 'question', message: t('desktop.openLinkQuestion', { host: url.host }), detail: url.href },
    { open: t('common.open'), cancel: t('common.cancel') },
  );

export const askBeforeReplacing = (path: string) =>
  ask(
    { type: 'warning', message: t('desktop.replaceQuestion', { name: basename(path) }), detail: dirname(path) },
    { replace: t('desktop.replace'), cancel: t('common.cancel') },
  );
