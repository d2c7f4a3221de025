/** Notices about results are stored and sent as English text. This gives each its kind and its file again. */
import { nodeMessages, type NodeMessageId } from './english/node/messages.ts';
import { MessageParser } from './message-parser.ts';

/** The notices that follow the name of a converted file. */
const afterName = {
  damage: [
    'verify.allowed',
    'verify.smallFlaw',
    'verify.missingReferences',
    'verify.otherLength',
    'verify.lessSound',
    'verify.fewerFrames',
  ],
  loss: ['verify.leftOut', 'split.notInMp4', 'verify.hdrPhoto', 'verify.pagesSkipped'],
  other: ['verify.noSound', 'verify.noSpeech', 'verify.noProbe', 'split.tracksUnknown'],
  minor: ['verify.sensorData'],
} as const satisfies Record<string, readonly NodeMessageId[]>;

/** The worst first. */
export const severities = ['damage', 'loss', 'other', 'minor'] as const;

export interface FileNotice {
  /** The same for notices that differ only in their file and their figures. */
  readonly kind: string;
  readonly severity: (typeof severities)[number];
  readonly file: string;
  /** The text after the file's name, if it begins with that. */
  readonly detail?: string;
}

const severityOf = new Map<string, FileNotice['severity']>(
  severities.flatMap((severity) => afterName[severity].map((id) => [id, severity] as const)),
);

let parser: MessageParser<string> | undefined;

function templates(): Record<string, string> {
  const entries = Object.entries(nodeMessages).flatMap(([id, text]): [string, string][] => {
    if (severityOf.has(id)) return [[id, `{path}: ${text}`]];
    return /^(results|files)\./.test(id) && text.includes('{path}') ? [[id, text]] : [];
  });
  return Object.fromEntries(entries);
}

export function readFileNotice(text: string): FileNotice {
  const [message] = (parser ??= new MessageParser(templates())).parse(text);
  if (message === undefined) return { kind: text, severity: 'other', file: '' };
  const {
    id,
    values: { path: file = '', parts = '' },
  } = message;
  const severity = severityOf.get(id);
  if (severity === undefined) return { kind: id, severity: id === 'results.largerThanInput' ? 'minor' : 'other', file };
  // Each part names its track in parentheses.
  const lost = new Set(parts.replaceAll(/ \(.*?\)(?=,|$)/g, '').split(', '));
  return { kind: [id, ...[...lost].sort()].join(), severity, file, detail: text.slice(`${file}: `.length) };
}
