import type { topics as english } from '../english/topics.ts';

export const topics: Record<keyof typeof english, string> = {
  'topics.paneLabel': 'Was in {name} gesagt wird',
  'topics.listeners': 'Gerade hören zu: {listeners}',
  'topics.subscribeFailed': 'Das Thema war nicht zu hören',
  'topics.messagesOf': 'Neues zu {name}',
  'topics.missedFrom': '{count} von {name} kamen nicht durch',
  'topics.missed': '{count} kamen nicht durch',
  'topics.noMessages': 'Noch nichts. Was ab jetzt gesagt wird, erscheint hier.',
  'topics.publishPlaceholder': 'Allen sagen, die zuhören',
  'topics.publishFailed': 'Es wurde nicht gesagt',
  'topics.tell': 'Sagen',
  'topics.about':
    'Was Programme und Menschen allen sagen, die zuhören. Niemand muss es, und nichts wartet auf einen Leser.',
  'topics.loadFailed': 'Die Themen konnten nicht gelesen werden',
  'topics.emptyTitle': 'In letzter Zeit hat niemand etwas gesagt',
  'topics.emptyHint':
    'Ein Bau ist fertig, ein Sensor hat einen Wert, jemand steht vor der Tür: Ein Programm sagt es, beliebig viele andere hören es.',
  'topics.tableOfTopics': 'Tabelle der Themen',
  'topics.topic': 'Thema',
  'topics.aMinute': 'Pro Minute',
  'topics.kept': 'Aufgehoben',
  'topics.last': 'Zuletzt',
};
