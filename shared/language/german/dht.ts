import type { dht as english } from '../english/dht.ts';

export const dht: Record<keyof typeof english, string> = {
  'dht.noAnswer': 'keine Antwort',
  'dht.hopNoCloser': 'hat geantwortet',
  'dht.hopKnew': 'verwies auf {names}',
  'dht.lookupPath': 'Wie gesucht wird',
  'dht.lookupAlone': 'Kein anderer Rechner kann gefragt werden.',
  'dht.about':
    'Kurze Texte unter einem Namen. Das geht auch, wenn die meisten Rechner aus sind, kann aber veraltet sein.',
  'dht.searchPlaceholder': 'Name oder Prüfsumme einer Datei',
  'dht.lookUp': 'Nachschlagen',
  'dht.providers': 'Wer diesen Inhalt hat',
  'dht.noProviders': 'Kein erreichbarer Rechner hat davon erzählt.',
  'dht.noRecord': 'Kein Rechner hat einen Eintrag mit diesem Namen.',
  'dht.whereItLies': 'Wo er liegt',
  'dht.closestFirst': 'Kopien liegen auf bis zu 20 erreichbaren Rechnern, ausgewählt nach dem Hash des Namens.',
  'dht.localRecords': 'Einträge dieses Rechners',
  'dht.noLocalRecords': 'Dieser Rechner hat noch keine Einträge',
  'dht.newRecord': 'Neuer Eintrag',
  'dht.edit': 'Bearbeiten',
  'dht.editTitle': '„{name}“ bearbeiten',
  'dht.emptyHint':
    'Leg einen Eintrag an und schlag ihn auf irgendeinem Rechner nach. Du siehst dann, welche Rechner ihn aufheben und wie er gefunden wird.',
  'dht.storedHereOnly': 'Auf diesem Rechner gespeichert. Die anderen bekommen eine Kopie, sobald sie erreichbar sind.',
  'dht.owner': '{name} (Eigentümer)',
  'dht.saved': 'Gespeichert',
  'dht.savedBy': 'Von {name} gespeichert, {when}',
  'dht.detailsOf': 'Eintrag {name}',
  'dht.loadFailed': 'Die Einträge konnten nicht gelesen werden',
  'dht.lookupFailed': 'Das Nachschlagen ist gescheitert',
  'dht.removeFailed': 'Der Eintrag wurde nicht entfernt',
  'dht.removeWarning': 'Der Eintrag wird von allen Rechnern entfernt. Das lässt sich nicht rückgängig machen.',
  'dht.removedHereOnly':
    'Auf diesem Rechner entfernt. Die anderen zeigen den Eintrag vielleicht noch, bis sie erreichbar sind.',
  'dht.ownRecordsHint':
    'Die Liste zeigt die Einträge dieses Rechners. Die der anderen schlägst du über ihren Namen nach.',
};
