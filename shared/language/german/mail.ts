import type { mail as english } from '../english/mail.ts';

export const mail: Record<keyof typeof english, string> = {
  'mail.messagesIn': 'Nachrichten in {name}',
  'mail.messagesLoadFailed': 'Die Nachrichten konnten nicht gelesen werden',
  'mail.mailboxEmpty': 'In diesem Postfach wartet nichts.',
  'mail.newestShown': 'Die neuesten {shown} von {messages, plural, one {# Nachricht} other {# Nachrichten}}.',
  'mail.theNewestFirst': 'Die neueste zuerst.',
  'mail.clear': 'Leeren…',
  'mail.clearTitle': '{name} leeren',
  'mail.keepThem': 'Behalten',
  'mail.clearLabel': 'Leeren',
  'mail.clearing': 'Wird geleert…',
  'mail.clearFailed': 'Die Nachrichten sind noch da',
  'mail.clearWarning':
    '{messages, plural, one {# Nachricht} other {# Nachrichten}}, um die sich kein Programm gekümmert hat: Sie gehen verloren, und die Absender erfahren es nicht.',
  'mail.about':
    'Nachrichten, die Programme auf anderen Rechnern an Programme auf diesem geschickt haben. Jede bleibt, bis ein Programm sich um sie gekümmert hat.',
  'mail.loadFailed': 'Die Postfächer konnten nicht gelesen werden',
  'mail.nothingWaitsHere': 'Hier wartet nichts',
  'mail.emptyHint':
    'Ein Programm schickt einem Rechner eine Nachricht, auch wenn er schläft. Dort liest ein Programm sie, sobald es läuft.',
  'mail.tableOfMailboxes': 'Tabelle der Postfächer',
  'mail.box': 'Postfach',
  'mail.oldest': 'Älteste',
  'mail.beingRead': 'Liest ein Programm',
  'mail.forOtherMachines': 'Für andere Rechner',
  'mail.outboxHint': 'Sie warten hier bis zu einer Woche und gehen von selbst ab.',
  'mail.outboxTable': 'Nachrichten für andere Rechner',
  'mail.to': 'An',
  'mail.sent': 'Abgeschickt',
  'mail.outboxReason': 'Warum sie hier ist',
  'mail.onItsWay': 'Unterwegs.',
  'mail.forgetMessage': 'Nachricht {id} vergessen',
  'mail.withdrawMessage': 'Nachricht {id} zurücknehmen',
  'mail.forget': 'Vergessen',
};
