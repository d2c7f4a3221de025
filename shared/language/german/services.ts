import type { services as english } from '../english/services.ts';

export const services: Record<keyof typeof english, string> = {
  'services.copyTheAddress': 'Adresse kopieren',
  'services.closePort': 'Adresse schließen',
  'services.portTooltip':
    'Eine Adresse, unter der ein Browser oder ein anderes Programm auf diesem Rechner {name} erreicht',
  'services.openPort': 'Lokale Adresse öffnen',
  'services.about':
    'Programme, die ein Rechner den anderen anbietet. Bieten mehrere dasselbe an, geht ein Aufruf an einen, der antwortet.',
  'services.loadFailed': 'Die Dienste konnten nicht gelesen werden',
  'services.emptyTitle': 'Kein Programm wird angeboten',
  'services.emptyHint':
    'Eine Webseite, eine Datenbank oder ein Befehl auf einem Rechner lässt sich von allen anderen benutzen. Zum Ausprobieren biete den Testdienst an und rufe ihn auf.',
  'services.instancesOf': 'Wo {name} läuft',
  'services.backoffTooltip': 'Er hat versagt, darum werden andere zuerst gefragt',
  'services.backoff': '{duration} lang ausgelassen',
  'services.answers': 'antwortet',
  'services.countersHint': 'Die Zahlen zählen nur die Aufrufe und Verbindungen dieses Rechners.',
  'services.responseTime': 'Verzögerung im Netz',
  'services.offerEcho': 'Testdienst anbieten',
  'services.stopEcho': 'Testdienst beenden',
  'services.echoHint':
    'Bis du diese Seite verlässt, bietet dieser Rechner „echo“ an. Es antwortet mit dem Text, den es bekommt.',
  'services.callNamed': '{name} aufrufen',
  'services.call': 'Aufrufen',
  'services.path': 'Pfad, wie in einer Webadresse',
  'services.callHint': 'Der Text ist die Eingabe des Dienstes. Lass ihn leer, um eine Webseite abzurufen.',
  'services.answered': '{name} hat geantwortet:',
  'services.answeredWithStatus': '{name} hat mit dem HTTP-Status {status} geantwortet:',
  'services.commandFailed': 'Der Befehl auf {name} ist mit Exit-Code {exitCode} gescheitert:',
  'services.answerCut': 'Das ist nur der Anfang einer langen Antwort.',
};
