import type { doctor as english } from '../../english/node/doctor.ts';

export const doctor: Record<keyof typeof english, string> = {
  'doctor.noNetwork': 'Dieser Rechner ist in keinem Netz.',
  'doctor.connectToNetwork': 'Verbinde ihn mit dem Netz deiner anderen Rechner.',
  'doctor.connected': 'Dieser Rechner ist in einem Netz: {addresses}.',
  'doctor.listening': 'Skein wartet auf TCP-Port {port} auf Verbindungen von Mitgliedern.',
  'doctor.vpnOn': 'Ein VPN ist an ({name}). Manche trennen einen Rechner von denen im eigenen Netz.',
  'doctor.allowLanInVpn':
    'Wenn ein Rechner fehlt, erlaube in den Einstellungen des VPN das lokale Netz, oder schalte es kurz aus.',
  'doctor.discoveryOff': 'Skein wurde mit ausgeschalteter Suche gestartet: Es sucht nicht nach anderen Rechnern.',
  'doctor.enableDiscovery': 'Starte es ohne, oder tritt mit einem Link bei.',
  'doctor.isCopy':
    'Der Rechner {copy} ist eine Kopie von „{name}“ und hat denselben Schlüssel wie das Original, {original}.',
  'doctor.sameKey':
    'Mehrere Rechner laufen als „{name}“ mit demselben Schlüssel: {machines}. Einer ist eine Kopie des anderen.',
  'doctor.mailWaits': 'Nachrichten an diesen Namen warten, bis das behoben ist.',
  'doctor.keepKeyIfOtherGone':
    'Nur einer davon ist verbunden. Wenn der andere für immer weg ist oder einen neuen Schlüssel hat, wähle auf dem verbliebenen „Schlüssel behalten“.',
  'doctor.notIdentified':
    'Von „{name}“ gab es eine Kopie, und der verbundene Rechner hat nicht gesagt, welcher der beiden er ist. Wenn das so bleibt, aktualisiere Skein dort.',
  'doctor.duplicateKey':
    'Ein anderer Rechner hat denselben Schlüssel wie dieser, unter {address}: Einer ist eine Kopie des anderen. Nur einer davon kann im Schwarm sein.',
  'doctor.createNewKey':
    'Öffne Skein auf der Kopie und erzeuge dort einen neuen Schlüssel. Sie kann dann als eigener Rechner beitreten.',
  'doctor.multicastBlocked':
    'Dieser Rechner kann sein Netz nicht fragen, wer da ist: Seine eigene Frage kommt nicht zurück.',
  'doctor.allowLocalNetwork':
    'Erlaube Skein, „node“ oder dein Terminal in den Systemeinstellungen unter „Datenschutz & Sicherheit“, „Lokales Netzwerk“. Wurde die App oder das Terminal, das Skein gestartet hat, inzwischen beendet, halte Skein an und starte es wieder. Eine Firewall muss den UDP-Port 5353 erlauben.',
  'doctor.allowMdns':
    'Erlaube Skein in der Firewall dieses Rechners den UDP-Port 5353 und in seinen Datenschutzeinstellungen lokale Netze.',
  'doctor.nobodyAnswers':
    'Kein anderes Gerät im Netz antwortet. Gastnetze und manche Router trennen Geräte voneinander.',
  'doctor.useMainNetwork': 'Benutze auf beiden Rechnern das Hauptnetz, oder tritt über eine Adresse bei.',
  'doctor.discoveryWorks': 'Geräte in diesem Netz hören einander: {others} haben geantwortet.',
  'doctor.reachableFrom': '{name} erreicht diesen Rechner.',
  'doctor.openPorts': 'Hat dieser Rechner eine Firewall, gib die TCP-Ports {ports} und den UDP-Port 5353 frei:',
  'doctor.routerMayIsolate':
    'Andere kommen durch, vielleicht trennt also ein Router diese Rechner. Liegt es an der Firewall, gib die TCP-Ports {ports} frei:',
  'doctor.unreachableFrom': 'Von {machines} aus ist dieser Rechner nicht direkt erreichbar.',
  'doctor.reachabilityUnconfirmed': 'Kein anderes Mitglied hat bestätigt, dass dieser Rechner Verbindungen annimmt.',
  'doctor.relayed':
    'Der Datenverkehr mit {peers} wird über {via} weitergeleitet. Das ist langsamer, und ein weiterleitendes Mitglied muss eingeschaltet bleiben.',
  'doctor.oneSideIsEnough':
    'Für eine direkte Verbindung genügt es, dass einer der beiden Rechner Verbindungen des anderen annimmt.',
  'doctor.synchronizeClocks': 'Lass beide Rechner ihre Zeit aus dem Netz holen.',
  'doctor.noSwarmYet': 'noch kein Schwarm',
  'doctor.seenNearby': 'Skein ist in der Nähe zu sehen auf <t>{machines}</t>.',
  'doctor.notJoined': 'Dieser Rechner ist noch in keinem Schwarm.',
  'doctor.startOtherMachine': 'Starte Skein auf dem anderen Rechner. Er erscheint dann hier.',
  'doctor.joinNearby': 'Wähle einen davon, um beizutreten.',
  'doctor.allOnline': 'Alle {members} Rechner von „{name}“ sind da.',
  'doctor.checkOfflineMachines':
    'Prüfe, ob sie an und im selben Netz sind und Skein läuft. Hat sich eine Adresse geändert, verbinde dich auf der Seite „Rechner“ mit ihr.',
  'doctor.clockAhead':
    'Die Uhr von {name} geht gegenüber dieser {minutes} min vor. Zeiten in Listen und an Dateien weichen ebenso weit ab.',
  'doctor.clockBehind':
    'Die Uhr von {name} geht gegenüber dieser {minutes} min nach. Zeiten in Listen und an Dateien weichen ebenso weit ab.',
  'doctor.oneOffline': 'Von den {members} Rechnern in „{name}“ ist {names} offline.',
  'doctor.severalOffline': 'Von den {members} Rechnern in „{name}“ sind {names} offline.',
  'doctor.windowsFirewallSteps':
    'Setz unter Windows-Sicherheit > Firewall- & Netzwerkschutz > Zugriff von App durch Firewall zulassen den Haken bei „{program}“, oder füg es hinzu. Wenn du die Abfrage der Firewall abgebrochen hast, bleibt es bis dahin blockiert.',
  'doctor.macFirewallSteps':
    'Erlaube unter Systemeinstellungen > Netzwerk > Firewall > Optionen eingehende Verbindungen für „{program}“.',
};
