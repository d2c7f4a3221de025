import { assertNever } from '../../../shared/assert.ts';
import { sentences, type Text } from '../../../shared/language/message.ts';
import { msg } from '../../../shared/language/msg.ts';
import type { AutostartSetting } from '../../ports/autostart.ts';

/** Makes sure that a new schedule or watch goes on after a restart of the computer. Returns what the user must be told. */
export async function ensureStartAtLogin(login: AutostartSetting | null): Promise<Text[]> {
  const outcome = (await login?.ensure()) ?? null;
  if (outcome === null) return [];
  const stops = msg('schedule.stopsAtRestart');
  switch (outcome.type) {
    case 'already-on':
      return [];
    case 'turned-on':
      return [msg('schedule.autostartTurnedOn'), ...(outcome.needsLinger ? [msg('schedule.needsLinger')] : [])];
    case 'turned-off':
      return [sentences(stops, msg('schedule.autostartIsOff'))];
    case 'temporary-home':
      return [sentences(stops, msg('schedule.homeIsTemporary'))];
    case 'other-home':
      return [sentences(stops, msg('schedule.otherHomeStarts', { home: outcome.home }))];
    case 'failed':
      return [sentences(stops, msg('schedule.autostartFailed', { reason: outcome.reason }))];
    default:
      return assertNever(outcome);
  }
}
