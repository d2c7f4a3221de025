/** The lines of a submission's file, and how each of them changes the history in memory. `SubmissionRecords` writes them. */
import { isObject, parseJson } from '../../../../../shared/domain/json.ts';
import { isMessage, storedText, type Text } from '../../../../../shared/language/message.ts';
import { type Settlement, settlementSchema } from '../../../../formats/change-log.ts';
import { splitFileSchema } from '../../../../formats/job-inputs.ts';
import {
  begunAppendSchema,
  endedAppendSchema,
  submissionRecordSchema,
  refreshedInputsSchema,
} from '../../../../formats/job-records.ts';
import { appendedTextsSchema } from '../../../../formats/ledger.ts';
import { isHash, parseResultEntries } from '../../../../formats/staged-entries.ts';
import { restoreMessages, withForms } from '../../../../formats/texts.ts';
import { absentInputSchema } from '../../inputs/source-files.ts';
import type { ResultList } from '../../manifests/manifest-codec.ts';
import { type LiveHistory, newHistory } from './submission-history.ts';

/** How the line of each event with a payload begins. */
export const prefixes = {
  ledger: 'ledger ',
  remark: 'remark ',
  added: 'added ',
  notice: 'notice ',
  failureRemark: 'failure-remark ',
  published: 'told ',
  spilled: 'spilled ',
  refreshed: 'refreshed ',
  accepted: 'accepted ',
  place: 'place ',
  cut: 'cut ',
  absent: 'absent ',
  postponed: 'postponed ',
  inJobFolder: 'in-job-folder ',
  unsettled: 'unsettled ',
  settled: 'settled ',
  rerunAs: 'rerun-as ',
  appendBegun: 'append-begun ',
  appendEnded: 'append-ended ',
} as const;

export function parseRecordLine(line: string): LiveHistory | null {
  const { data } = submissionRecordSchema.safeParse(parseJson(line));
  return data === undefined ? null : newHistory(data);
}

/** A message is stored with its form, so that it can be translated. */
export const remarkLine = (text: Text): string =>
  isMessage(text) ? prefixes.notice + JSON.stringify(withForms({ text })) : prefixes.remark + JSON.stringify(text);

export function addReceived(history: LiveHistory, lineOffset: number, name: string, list: ResultList): void {
  history.received.set(name, lineOffset);
  if (!history.delivered.has(name)) history.waiting.set(name);
  if (typeof list === 'string' && history.listsResults !== true) history.listBlobs.push(list);
}

export function setSettlement(history: LiveHistory, settlement: Settlement | undefined): void {
  history.settlement = settlement;
  history.notices.forgetBeside(settlement?.applied ?? []);
  if (settlement?.notices.some(({ kind }) => kind === 'not-written') !== true) history.postponed.clear();
}

/** Applies one line of the file to the history. A line that a crash has cut short fails to parse, and is ignored. */
export function applyEvent(history: LiveHistory, lineOffset: number, event: string): void {
  applyResultEvent(history, lineOffset, event);
  applyRemarkEvent(history, event);
  applyChangeEvent(history, event);
  applyJobEvent(history, event);
}

/** The JSON value of an event that starts with `prefix`. */
const payloadOf = (event: string, prefix: string): unknown => parseJson(event.slice(prefix.length));

/** The events that say how far the results of an attempt have got. */
function applyResultEvent(history: LiveHistory, lineOffset: number, event: string): void {
  const received = parseReceivedEvent(event);
  if (received !== null) {
    addReceived(history, lineOffset, received.name, received.list);
    if (event.startsWith('joined')) history.joined.add(received.name);
  }

  const [, delivered] = /^delivered (\d+#\d+)$/.exec(event) ?? [];
  if (delivered !== undefined) {
    history.delivered.set(delivered);
    history.waiting.delete(delivered);
  }

  if (event.startsWith(prefixes.refreshed)) {
    const { data } = refreshedInputsSchema.safeParse(payloadOf(event, prefixes.refreshed));
    if (data !== undefined) history.refreshed.set(data.attempt, data);
  }
  const [, accepted] = /^accepted (\d+#\d+) /.exec(event) ?? [];
  if (accepted !== undefined) history.accepted.set(accepted, lineOffset);
  if (event.startsWith(prefixes.published))
    for (const name of event.slice(prefixes.published.length).split(' ')) history.published.add(name);
  if (event.startsWith(prefixes.spilled)) history.spilled.add(event.slice(prefixes.spilled.length));
  if (event.startsWith(prefixes.inJobFolder)) history.inJobFolder.add(event.slice(prefixes.inJobFolder.length));
  if (event.startsWith(prefixes.postponed)) history.postponed.add(event.slice(prefixes.postponed.length));
}

/** Records of Skein 0.7 and 0.8 have each remark in both forms. `ResultNotices` drops the repeat. */
function applyRemarkEvent(history: LiveHistory, event: string): void {
  if (event.startsWith(prefixes.notice)) {
    const notice = restoreMessages(payloadOf(event, prefixes.notice));
    if (isObject(notice) && isMessage(notice['text'])) history.notices.add(notice['text']);
  }
  if (event.startsWith(prefixes.failureRemark)) {
    const remark = restoreMessages(payloadOf(event, prefixes.failureRemark));
    if (isObject(remark) && isMessage(remark['text'])) history.failureRemarks.add(remark['text']);
  }
  if (event.startsWith(prefixes.place)) {
    const place = payloadOf(event, prefixes.place);
    if (typeof place === 'string' && !history.places.includes(place)) history.places.push(place);
  }
  if (event.startsWith(prefixes.remark)) {
    const remark = payloadOf(event, prefixes.remark);
    if (typeof remark === 'string') history.notices.add(storedText(remark));
  }
}

/** The events about the job's changes to files in its folder. */
function applyChangeEvent(history: LiveHistory, event: string): void {
  if (event.startsWith(prefixes.appendBegun)) {
    const { data } = begunAppendSchema.safeParse(payloadOf(event, prefixes.appendBegun));
    if (data !== undefined) history.appendOffsets.begin(data);
  }
  if (event.startsWith(prefixes.appendEnded)) {
    const { data } = endedAppendSchema.safeParse(payloadOf(event, prefixes.appendEnded));
    if (data !== undefined) history.appendOffsets.end(data);
  }
  // Releases up to 0.8 wrote this event instead.
  const [, task, offset, path = ''] = /^append (\S+) (\d+) (".*")$/s.exec(event) ?? [];
  if (task !== undefined) history.appendOffsets.add(Number(task), String(parseJson(path)), Number(offset));

  const [, addingTask, texts = ''] = /^added (\d+) (.+)$/s.exec(event) ?? [];
  if (addingTask !== undefined)
    for (const text of appendedTextsSchema.safeParse(parseJson(texts)).data ?? [])
      history.appendOffsets.addText(Number(addingTask), text);

  if (event.startsWith(prefixes.unsettled)) history.unsettledTasks.add(Number(event.slice(prefixes.unsettled.length)));
  if (event === 'has-changes') history.hasChanges = true;
  if (event.startsWith(prefixes.settled))
    setSettlement(history, settlementSchema.safeParse(payloadOf(event, prefixes.settled)).data);
}

/** The events about the job as a whole. */
function applyJobEvent(history: LiveHistory, event: string): void {
  if (event.startsWith(prefixes.absent))
    history.absent = absentInputSchema.safeParse(payloadOf(event, prefixes.absent)).data;
  if (event.startsWith(prefixes.cut)) {
    const cut = splitFileSchema.safeParse(payloadOf(event, prefixes.cut)).data;
    if (cut !== undefined) history.splits = history.splits?.map((split) => (split.first === cut.first ? cut : split));
  }
  if (event.startsWith(prefixes.ledger)) history.inLedger = event.slice(prefixes.ledger.length);
  if (event.startsWith(prefixes.rerunAs)) history.rerunAs = Number(event.slice(prefixes.rerunAs.length));
  if (event === 'held' || event === 'released') history.ownsHold = event === 'held';
  if (event === 'folder-created') history.existing = history.folder;
  if (event === 'retried' && history.waiting.size === 0) history.existing = history.existingAtFirst;
  if (event === 'ended' || event === 'open') history.ended = event === 'ended';
}

/** Returns null for any other kind of event. */
export function parseReceivedEvent(event: string): { readonly name: string; readonly list: ResultList } | null {
  const [, name, text = ''] = /^(?:received|joined) (\d+#\d+) (.+)$/s.exec(event) ?? [];
  if (name === undefined) return null;
  const list = isHash(text) ? text : parseResultEntries(parseJson(text));
  return list === null ? null : { name, list };
}
