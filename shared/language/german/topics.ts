import type { topics as english } from '../english/topics.ts';

export const topics: Record<keyof typeof english, string> = {
  'topics.paneLabel': 'Was in {name} gesagt wird',
  'topics.listeners': 'Gerade hören zu: {listeners}',
  'topics.subscribeFailed': 'Die Nachrichten konnten nicht gelesen werden',
  'topics.messagesOf': 'Neues zu {name}',
  'topics.missedFrom': '{count} von {name} kamen nicht durch',
  'topics.missed': '{count} kamen nicht durch',
  'topics.earlier':
    '{count, plural, one {# ältere Nachricht fehlt} other {# ältere Nachrichten fehlen}} in dieser Liste.',
  'topics.earlierAtMost':
    'Bis zu {count, plural, one {# ältere Nachricht fehlt} other {# ältere Nachrichten fehlen}} in dieser Liste.',
  'topics.noMessages': 'Noch nichts. Was ab jetzt gesagt wird, erscheint hier.',
  'topics.publishPlaceholder': 'Nachricht an alle, die zuhören',
  'topics.publishFailed': 'Die Nachricht wurde nicht veröffentlicht',
  'topics.totalNeedsMajority': 'Zu viele Rechner sind offline. Wähle „{order}“ oder warte.',
  'topics.waitingForMajority': 'Warten, bis sich die meisten Rechner auf die Reihenfolge geeinigt haben …',
  'topics.tell': 'Veröffentlichen',
  'topics.about': 'Ein Thema ist ein Kanal: Jede Nachricht geht an alle Programme und Menschen, die ihm zuhören.',
  'topics.loadFailed': 'Die Themen konnten nicht gelesen werden',
  'topics.emptyTitle': 'In letzter Zeit hat niemand etwas gesagt',
  'topics.emptyHint':
    'Ein Bau ist fertig, ein Sensor hat einen Wert, jemand steht vor der Tür: Ein Programm sagt es, beliebig viele andere hören es.',
  'topics.tableOfTopics': 'Tabelle der Themen',
  'topics.topic': 'Thema',
  'topics.aMinute': 'Pro Minute',
  'topics.kept': 'Aufgehobene Nachrichten',
  'topics.last': 'Zuletzt',
  'topics.order': 'Reihenfolge der Zustellung',
};
