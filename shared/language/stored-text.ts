import { reworded } from './english/node/reworded.ts';
import { stored } from './english/node/stored.ts';
import { MessageParser } from './message-parser.ts';
import { fillTemplate, phrase, storedText, type Text } from './message.ts';
import { msg } from './msg.ts';

const parser = new MessageParser(stored);

/** Like `storedText`, for a text of the state machine, whose stored wording can never change. */
export const currentWording = (text: Text): Text =>
  typeof text === 'string' ? (withUserReason(text) ?? storedText(reword(text))) : text;

/** The parts of the stored remark on a forced release. */
export function parseForcedBy(remark: string): { by: string; reason: string } | undefined {
  const [, by, reason = ''] = /^by (.+?): (.*)$/s.exec(remark) ?? [];
  return by === undefined ? undefined : { by, reason };
}

/** Two stored texts end in a reason that a person typed, which is neither reworded nor translated. */
function withUserReason(text: string): Text | undefined {
  const remark = text.replace(/^cancelled /, '');
  const parts = parseForcedBy(remark);
  if (parts === undefined || parts.by === 'Skein') return undefined;
  const { by, reason } = parts;
  return remark === text
    ? msg('stored.forcedBy', { by, reason })
    : phrase`${msg('stored.cancelledBy', { by, because: '' })}: ${reason}`;
}

function reword(text: string): string {
  const [message] = text === '' ? [] : parser.parse(text);
  if (message === undefined) return text;
  const { id, values } = message;
  return fillTemplate(reworded[id] ?? stored[id], (name) => reword(values[name] ?? ''));
}
