import type { fuse as english } from '../../english/node/fuse.ts';

export const fuse: Record<keyof typeof english, string> = {
  'fuse.linuxOnly': 'Nur Linux kann Dateien bei Bedarf holen.',
  'fuse.noKoffi': 'Um Dateien bei Bedarf zu holen, ist das optionale Paket koffi nötig. Es ist hier nicht installiert.',
  'fuse.reinstall': 'Installiere Skein erneut, mit seinen optionalen Paketen.',
  'fuse.noDevice': 'Um Dateien bei Bedarf zu holen, ist FUSE nötig. Dieses System hat kein /dev/fuse.',
  'fuse.deviceForbidden': 'Um Dateien bei Bedarf zu holen, ist FUSE nötig. Dieses Konto darf /dev/fuse nicht öffnen.',
  'fuse.noFusermount': 'Um Dateien bei Bedarf zu holen, ist fusermount3 nötig. Es ist hier nicht installiert.',
  'fuse.mountRefused': 'Dieses System lässt Skein kein FUSE-Dateisystem einhängen: {detail}',
  'fuse.allowDevice': 'Die meisten Systeme erlauben das jedem Konto: sudo chmod 666 /dev/fuse',
  'fuse.containerRemedy': 'Falls dies ein Container ist, starte ihn mit: {options}',
  'fuse.allowInAppArmor':
    'AppArmor beschränkt hier, was fusermount3 einhängen darf. So erlaubst du es für Skein: {command}',
  'fuse.works': 'Aufgaben auf diesem Rechner können Dateien bei Bedarf holen.',
  'fuse.onlyOwnTasks':
    'Nur deine eigenen Aufgaben holen hier Dateien bei Bedarf, weil du anderen nur bestimmte Befehle erlaubst.',
  'fuse.withheldNotice': 'Nicht gesendet, daher lief der Befehl ohne: {names} ({reason}).',
  'fuse.withheldUnaskedNotice':
    'Nicht gesendet, daher lief der Befehl ohne: {names} ({reason}). Um es künftig zu senden, führe in {folder} aus: {command}',
  'fuse.refusedNotice': 'Nicht gesendet, weil du es abgelehnt hast: {names}. Der Befehl lief trotzdem.',
  'fuse.refusedRememberedNotice': 'Nicht gesendet, weil du es abgelehnt hast: {names}. Der Befehl lief trotzdem.',
  'fuse.withheldKey': 'ein privater Schlüssel',
  'fuse.withheldExcluded': 'ausgeschlossen',
  'fuse.withheldDeclined': 'du wolltest das nicht senden',
  'fuse.withheldDependencies': 'installierte Abhängigkeiten, die nicht zum Auftrag oder zum Rechner passen',
  'fuse.withheldSetting': 'Einstellungen oder Daten eines Programms, und niemand war da, den Skein fragen konnte',
  'fuse.unreturnedNotice':
    'Vom Befehl geändert, aber nicht zurückgeholt: {names}. Eine versteckte Datei deines persönlichen Ordners kommt nur zurück, wenn die Befehlszeile sie oder ihren Ordner nennt.',
  'fuse.droppedTemporaryNotice':
    'Auf einem anderen Rechner in /tmp abgelegt und nicht zurückgeholt: {names}. Um solche Dateien zu bekommen, schreibe sie in den Ordner des Auftrags oder in einen Ordner, den du in /tmp angelegt hast.',
  'fuse.changedUnseen': 'Der Befehl lief ohne {path}, daher wird diese Datei nicht ersetzt.',
  'fuse.runAgain': 'Starte den Auftrag noch einmal. Er bekommt die Datei jetzt.',
  'fuse.turnedOff': 'Das Holen von Dateien bei Bedarf ist durch SKEIN_VIEW=off ausgeschaltet.',
  'fuse.turnOn': 'Starte Skein ohne diese Variable.',
  'fuse.folderNotOwn':
    'Um Dateien bei Bedarf zu holen, braucht Skein den Ordner {path}, aber andere Benutzer haben Zugriff darauf.',
  'fuse.deleteFolder': 'Lösche {path}, oder bitte einen Administrator darum.',
  'fuse.asleep': 'Der Rechner ging in den Ruhezustand, während die Aufgabe auf eine Datei wartete.',
  'fuse.needed': 'Dieser Rechner kann keine Dateien bei Bedarf holen, was der Auftrag braucht.',
  'fuse.testFailed': 'Der Test von FUSE ist fehlgeschlagen: {detail}',
  'fuse.testUnfinished': 'Der Test von FUSE wurde nicht fertig. Der Rechner ist vielleicht zu stark ausgelastet.',
  'fuse.serverGone': 'Der Prozess, der Dateien für Aufgaben holt, wurde beendet: {detail}',
  'fuse.unmounted': 'Das Dateisystem, das Dateien für Aufgaben holt, wurde ausgehängt.',
  'fuse.ended': 'Das Holen von Dateien für die Aufgabe wurde beendet.',
  'fuse.badAnswer': 'Der einreichende Rechner hat zu {path} eine ungültige Antwort gesendet.',
  'fuse.tooManyFiles': 'Die Aufgabe verwendet mehr Dateien, als dieser Rechner verwalten kann.',
  'fuse.diskFull': 'Auf dem Datenträger ist kein Platz für die Dateien, die die Aufgabe verwendet.',
  'fuse.diskFailed': 'Die Dateien, die die Aufgabe verwendet, konnten nicht gelesen oder gespeichert werden: {detail}',
  'fuse.editDenied': 'Die Aufgabe hat einen Teil von {path} geändert, darf den Rest aber nicht lesen.',
  'fuse.changeWithoutName':
    'Die Aufgabe hat {path} geändert. Die Datei gibt es nur noch unter einem Namen, den sie nicht verwendet hat. Die Änderung kann nicht zurückgegeben werden.',
};
