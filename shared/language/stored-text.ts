import { reworded } from './english/node/reworded.ts';
import { stored } from './english/node/stored.ts';
import { MessageParser } from './message-parser.ts';
import { fillTemplate, storedText, type Text } from './message.ts';

const parser = new MessageParser(stored);

/** Like `storedText`, for a text of the state machine, whose stored wording can never change. */
export const currentWording = (text: Text): Text => (typeof text === 'string' ? storedText(reword(text)) : text);

function reword(text: string): string {
  const [message] = text === '' ? [] : parser.parse(text);
  if (message === undefined) return text;
  const { id, values } = message;
  return fillTemplate(reworded[id] ?? stored[id], (name) => reword(values[name] ?? ''));
}
