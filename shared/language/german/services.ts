import type { services as english } from '../english/services.ts';

export const services: Record<keyof typeof english, string> = {
  'services.copyTheAddress': 'Adresse kopieren',
  'services.closePort': 'Port schließen',
  'services.portTooltip': 'Ein Port auf diesem Rechner, der zu {name} führt, solange dieses Fenster offen ist',
  'services.openPort': 'Hier einen Port öffnen',
  'services.about':
    'Programme, die Rechner einander anbieten. Aufrufe und Ports finden eines, das antwortet, und gehen zu einem anderen weiter, wenn es ausfällt.',
  'services.loadFailed': 'Die Dienste konnten nicht gelesen werden',
  'services.emptyTitle': 'Kein Programm wird angeboten',
  'services.emptyHint':
    'Eine Webseite, eine Datenbank, SSH oder jeder Befehl eines Rechners lässt sich von allen anderen benutzen, ohne offenen Port im Netz. Angeboten wird es, solange der Befehl läuft.',
  'services.instancesOf': 'Wo {name} läuft',
  'services.release': 'Version',
  'services.away': 'Entfernung',
  'services.backoffTooltip': 'Er hat versagt, darum werden andere zuerst gefragt',
  'services.backoff': '{duration} lang ausgelassen',
  'services.answers': 'antwortet',
  'services.countersHint': '„Offen“, „Fertig“ und „Gescheitert“ zählen die Aufrufe und Verbindungen dieses Rechners.',
};
