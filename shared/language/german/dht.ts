import type { dht as english } from '../english/dht.ts';

export const dht: Record<keyof typeof english, string> = {
  'dht.noAnswer': 'keine Antwort',
  'dht.hopNoCloser': 'antwortete in {took} ms, kannte niemand näheren',
  'dht.hopKnew': 'antwortete in {took} ms, kannte {names}',
  'dht.lookupPath': 'Wie eine Suche verläuft',
  'dht.lookupAlone': 'Niemand wird gefragt: Dieser Rechner kennt keinen anderen.',
  'dht.about':
    'Kleine Notizen der Rechner; aufgehoben von denen, deren Kennungen ihren Schlüsseln am nächsten sind. Es braucht keine Mehrheit, und niemand einigt sich.',
  'dht.searchPlaceholder': 'Name einer Notiz, oder Prüfsumme eines Inhalts',
  'dht.lookUp': 'Nachschlagen',
  'dht.providers': 'Wer diesen Inhalt hat',
  'dht.latency': '{roundTripMs} ms entfernt',
  'dht.noProviders': 'Kein erreichbarer Rechner hat davon erzählt.',
  'dht.noRecord': 'Kein Rechner hat eine Notiz mit diesem Namen.',
  'dht.whereItLies': 'Wo sie liegt',
  'dht.closestFirst': ', der nächstgelegene Rechner zuerst',
  'dht.commonBits': '{bits, plural, one {# Bit} other {# Bits}} gemeinsam',
  'dht.recordValue': 'Notiz dieses Rechners',
  'dht.ownRecord': 'Die eigene Notiz dieses Rechners',
  'dht.put': 'Ablegen',
  'dht.localRecords': 'Notizen dieses Rechners',
  'dht.noLocalRecords':
    'Dieser Rechner hat hier keine Notizen. Schlag einen Namen nach, um zu sehen, wer sie aufheben würde, oder leg eine ab mit',
};
