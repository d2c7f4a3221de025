import type { disk as english } from '../../english/node/disk.ts';

export const disk: Record<keyof typeof english, string> = {
  'disk.hashesMismatch': 'das sind nicht die Prüfsummen des Inhalts {hash}',
  'disk.fetchElsewhere': 'hol es von einem anderen Mitglied',
  'disk.piecesMissing': '{missing} Stücke von {path} fehlen',
  'disk.pieceMissing': '1 Stück von {path} fehlt',
  'disk.fileShrank': '{path} wurde kürzer, während es gelesen wurde.',
  'disk.tryAgain': 'Versuch es noch einmal.',
  'disk.missingFromStore': '{path} ist aus dem Dateispeicher verschwunden.',
  'disk.interrupted': '{what} brach ab: <t>{reason}</t>',
  'disk.noSpaceWhile': 'kein Platz mehr beim <t>{action}</t> {path} ({code})',
  'disk.freeSpaceAndRestart': 'schaff etwas Platz auf dieser Platte und starte dann neu',
  'disk.missingWhile': '{path} gibt es nicht (beim <t>{action}</t>)',
  'disk.failedWhile': 'die Platte hat versagt beim <t>{action}</t> {path}: {reason}',
  'disk.checkDiskAndPermissions': 'prüfe die Platte und die Rechte dieses Ordners',
  'disk.writeDenied': 'Skein darf nicht in {folder} schreiben ({code}). Ändere die Rechte des Ordners.',
  'disk.changeDenied':
    'Skein darf {path} nicht ändern ({code}). Die Datei ist vielleicht in einem anderen Programm geöffnet, gesperrt oder gehört jemand anderem.',
  'disk.metadataLost':
    '{path} blieb unverändert, weil sich die Tags oder die Zugriffsliste nicht auf die neue Version übertragen ließen.',
  'disk.removeMetadata':
    'Arbeite mit einer Kopie in einem anderen Ordner, oder entferne die Tags und die eigene Zugriffsliste der Datei.',
  'disk.undoCopyFailed': '{path} blieb unverändert, weil sich keine Kopie zum Rückgängigmachen anlegen ließ.',
  'disk.readDenied': 'Dieser Benutzer darf {path} nicht lesen.',
  'disk.changePermissions': 'Ändere die Rechte, oder lass es weg.',
  'disk.openingStore': 'Öffnen des Dateispeichers in',
  'disk.dataIn': 'von Daten in {folder}',
  'disk.jobWaits': 'die Platte von {folder} ist voll (<t>{space}</t>)',
  'disk.storedFile': 'Inhalt {hash}',
  'disk.readingCancelled': 'Das Lesen der Dateien wurde abgebrochen.',
  'disk.storedFileTooLarge': 'der Inhalt {hash} hat {read} Bytes, mehr als {max}',
  'disk.notStoredHere': 'der Inhalt {hash} ist hier nicht gespeichert',
  'disk.receivedBytesMismatch': '{what}: {bytes} Bytes kamen an, die nicht dazu passen',
  'disk.storedFileCorrupt': 'der gespeicherte Inhalt {hash} passt nicht mehr zu seiner Prüfsumme',
  'disk.fetchAgain': 'hol ihn noch einmal von einem Mitglied, das ihn hat',
  'disk.pathMissing': '{path} gibt es nicht.',
  'disk.checkingFreeSpace': 'Suchen nach freiem Platz in',
  'disk.reservingSpace': 'Zurücklegen von Platz in',
  'disk.freeAndNeeded': '{free} frei, {needed} nötig',
  'disk.asOf': 'von {time}',
  'disk.fullButRunning': 'Kein Platz in {folder}: <t>{space}</t>. Dieser Rechner nimmt keine neue Arbeit an.',
  'disk.fullAndHalted':
    'Die Platte von {folder} ist voll: <t>{space}</t>. Dieser Rechner zeigt, was er wusste<t>{since}</t>, und macht nicht mit. Schaff dort etwas Platz: Dann geht es von selbst weiter.',
  'disk.halted':
    '<t>{title}</t>: <t>{cause}</t> Dieser Rechner zeigt, was er wusste<t>{since}</t>, und bestätigt nichts. Er versucht von selbst zurückzukommen; prüfe die Platte.',
  'disk.stateUntrusted': 'Auf die Aufzeichnung dieses Rechners ist kein Verlass',
  'disk.failed': 'Die Platte hat versagt',
  'disk.voteLost':
    'Dieser Rechner entscheidet nicht mit, bis die anderen es zulassen. Der Grund: <t>{cause}</t> Gibt es keinen Koordinator, kann ein Admin auf der Seite „Konsens“ weitermachen.',
  'disk.restartedWithoutLog':
    'Dieser Rechner kam um {time} ohne seine Kopie des gemeinsamen Stands zurück, denn <t>{cause}</t> Er lernt alles von den anderen und entscheidet wieder mit, sobald sie es zulassen. Prüfe die Platte; was beiseitegelegt wurde, liegt in {folder}/suspect.',
  'disk.untrusted': 'es war kein Verlass darauf',
  'disk.freeOrRepair': 'Schaff etwas Platz oder bring die Platte in Ordnung; nichts wurde begonnen.',
  'disk.neededByJobs': '{size} werden noch gebraucht (<t>{jobs}</t>).',
  'disk.unsavedResults': '{size} sind Ergebnisse, die noch nicht in ihrem Ordner liegen (<t>{jobs}</t>).',
  'disk.queuedMessages': '{size} sind Nachrichten in Warteschlangen.',
  'disk.inUse': '{size} sind gerade in Gebrauch.',
  'disk.keptForRetry': '{size} bleiben eine Woche für eine Wiederholung (<t>{jobs}</t>).',
  'disk.changedWhileRead': '{path} wurde beim Lesen geändert oder ist verschwunden.',
  'disk.downloadFromCloud':
    'Die Datei liegt nur in iCloud oder einem anderen Cloud-Speicher. Lade sie im Finder, oder melde dich ab und wieder an, damit Skein sie laden darf.',
  'disk.allowInPrivacySettings':
    'Erlaube Skein oder dem Terminal, das es gestartet hat, den Zugriff unter Systemeinstellungen > Datenschutz & Sicherheit > Dateien & Ordner.',
};
