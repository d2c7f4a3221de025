import type { dht as english } from '../english/dht.ts';

export const dht: Record<keyof typeof english, string> = {
  'dht.noAnswer': 'keine Antwort',
  'dht.hopNoCloser': 'antwortete in {took} ms',
  'dht.hopKnew': 'antwortete in {took} ms und verwies auf {names}',
  'dht.lookupPath': 'Dafür gefragte Rechner',
  'dht.lookupAlone': 'Niemand wird gefragt: Dieser Rechner kennt keinen anderen.',
  'dht.about':
    'Kurze Texte unter einem Namen, verteilt auf die Rechner. Das geht auch, wenn die meisten aus sind, kann aber veraltet sein.',
  'dht.searchPlaceholder': 'Name eines Eintrags oder Prüfsumme einer Datei',
  'dht.lookUp': 'Nachschlagen',
  'dht.providers': 'Wer diesen Inhalt hat',
  'dht.latency': 'antwortet in {roundTripMs} ms',
  'dht.noProviders': 'Kein erreichbarer Rechner hat davon erzählt.',
  'dht.noRecord': 'Kein Rechner hat einen Eintrag mit diesem Namen.',
  'dht.whereItLies': 'Wo er liegt',
  'dht.closestFirst':
    'Aus dem Namen wird eine Zahl, sein Hash ({hash}…). Die Rechner, deren eigene Zahlen am ähnlichsten beginnen, heben den Eintrag auf.',
  'dht.commonBits': '{bits, plural, one {# Bit} other {# Bits}} gemeinsam',
  'dht.localRecords': 'Einträge dieses Rechners',
  'dht.noLocalRecords': 'Dieser Rechner hat noch keine Einträge',
  'dht.newRecord': 'Neuer Eintrag',
  'dht.emptyHint':
    'Leg einen Eintrag an und schlag ihn auf irgendeinem Rechner nach. Du siehst dann, welche Rechner ihn aufheben und wie er gefunden wird.',
  'dht.storedHereOnly': 'Auf diesem Rechner gespeichert. Die anderen bekommen eine Kopie, sobald sie erreichbar sind.',
};
