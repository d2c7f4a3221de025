import type { run as english } from '../../english/node/run.ts';

export const run: Record<keyof typeof english, string> = {
  'run.systemSilent': 'Das System hat nicht geantwortet.',
  'run.tryServiceOn': 'Schalte in den Einstellungen den Start beim Anmelden ein, und melde dich neu an.',
  'run.nodeStopping': 'Skein wird hier gerade beendet und startet keine Programme',
  'run.tooManyProcesses': 'es laufen schon {max} Programme',
  'run.helperExited': 'der Helfer, der Programme startet, wurde beendet: <t>{reason}</t>',
  'run.helperSignalled': 'er endete mit {signal}.',
  'run.helperSilent': 'er hat nicht geantwortet.',
  'run.leaseNotRenewed': 'dieser Rechner hatte zu lange keinen Kontakt zu den anderen',
  'run.workingFolderMissing': 'den Arbeitsordner {cwd} gibt es nicht',
  'run.windowsLineEndings': '{program} hat Windows-Zeilenenden; speichere die Datei mit LF',
  'run.programMissing': 'auf diesem Rechner gibt es kein Programm {program}',
  'run.otherProgram':
    '{program} ist hier ein anderes Programm als dein {path}. Um deines zu senden, gib seinen Pfad an',
  'run.programNotExecutable': '{program} darf hier nicht ausgeführt werden ({reason})',
  'run.mayBeBlocked':
    '{program} lässt sich nicht starten ({reason}). Unter Windows hat vielleicht die intelligente App-Steuerung es blockiert',
  'run.cannotStart': '{program} lässt sich nicht starten: {reason}',
  'run.attachedCommandUnreachable': 'der Befehl, der darauf wartet, war nicht erreichbar',
  'run.disconnectedTooLong': 'dieser Rechner hatte zu lange keinen Kontakt zum Schwarm',
  'run.jobNumberReused': 'ein anderer Auftrag hat dieselbe Nummer',
  'run.attemptReplaced': 'ein anderer Lauf hat ihn ersetzt',
  'run.useShell': 'eine Zeile für eine Shell gibt man so an: sh -c {program}',
  'run.notStartedInSandbox':
    'Ein Programm ließ sich in der Sandbox des ausführenden Rechners nicht finden oder starten. Sie verbirgt die meisten Dateien seines Besitzers.',
  'run.connectionFailedInSandbox':
    'Eine Aufgabe konnte sich nicht mit einem Server verbinden. Falls er auf localhost läuft: In einer Sandbox ist localhost weder dein Rechner noch der, der die Aufgabe ausführt.',
  'run.sandboxLacksNetwork':
    'Eine Aufgabe ist in einer Sandbox ohne Netz fehlgeschlagen. Den Grund nennen die Einstellungen jenes Rechners.',
  'run.succeededWithoutLocalhost':
    'Eine Aufgabe war erfolgreich, aber eine ihrer Verbindungen zu localhost wurde abgelehnt. Falls sie nicht nur auf einen eigenen Server gewartet hat, hat sie vielleicht etwas ausgelassen. In einer Sandbox ist localhost weder dein Rechner noch der, der die Aufgabe ausführt.',
  'run.missedNetwork':
    'die Aufgabe wollte ins Netz, aber ihre Sandbox hat keines, daher zählt ihr Ergebnis nicht. Ursache und Abhilfe nennen die Sandbox-Einstellungen jenes Rechners',
  'run.noNetworkNamespace':
    'seine Sandbox kann Aufgaben kein Netz geben. Ursache und Abhilfe nennen die Sandbox-Einstellungen jenes Rechners',
  'run.failedInSandbox':
    'Eine Aufgabe ist in der Sandbox ihres Rechners fehlgeschlagen. Diese verbirgt die meisten Dateien, die nicht mitgeschickt wurden.',
  'run.useInputFlag': 'um eine eigene Datei mitzuschicken, trag {program} unter --input ein',
  'run.overSharedMemory':
    'sie brauchte {used} Speicher, mehr als ihr Rechner anderen überlässt; kopiere den Auftrag und setze seinen Speicher auf {next}',
  'run.changesNotReturned': 'nicht alle Änderungen konnten zurückgegeben werden. {reason}',
  'run.leftInHome':
    'der Befehl hat {path} geschrieben, aber auf einem anderen Rechner ist ~ nicht dein persönlicher Ordner; die Datei wurde verworfen. Schreibe sie in den Ordner des Auftrags und gib unter --into an, wohin Ergebnisse kommen, oder führe den Befehl auf deinem eigenen Rechner aus',
  'run.leftInTemporary':
    'der Befehl hat {path} geschrieben, aber in der Sandbox wird dieser Ordner am Ende der Aufgabe gelöscht; die Datei wurde verworfen. Schreibe sie in den Ordner des Auftrags und gib unter --into an, wohin Ergebnisse kommen, oder lass den Befehl sie löschen, wenn sie nicht gebraucht wird',
  'run.hiddenEntryUnchanged': 'Die Aufgabe hat {path} verschoben oder gelöscht, was Skein nicht übernommen hat',
  'run.hiddenEntryUnchangedHint': 'Nenne den Pfad im Befehl, oder füge --real-home hinzu.',
  'run.leftOnWorker':
    'der Befehl hat {path} geschrieben; die Datei liegt außerhalb des Ordners des Auftrags und bleibt auf dem Rechner, der die Aufgabe ausgeführt hat. Schreibe sie in den Ordner des Auftrags und gib unter --into an, wohin Ergebnisse kommen, oder lass den Befehl sie löschen, wenn sie nicht gebraucht wird. Geht es im Auftrag um diesen Rechner, füge --real-home hinzu',
  'run.noRealHome':
    'er führt deine Aufgaben in einer Sandbox aus, die den persönlichen Ordner verbirgt, den --real-home verlangt',
  'run.writerKilled':
    'ein Prozess, den der Befehl zurückgelassen hat, schrieb noch und musste beendet werden; seine Dateien sind vielleicht unvollständig. Lass den Befehl auf ihn warten oder ihn beenden',
  'run.submitterOutdated':
    'der Auftrag braucht vielleicht Dateien, die nicht gesendet wurden. Aktualisiere Skein auf dem Rechner, von dem er stammt',
  'run.rootPathNotAllowed':
    'er führt nur bestimmte Befehle aus, und die müssen die Dateien deines Ordners mit relativen Pfaden nennen',
  'run.diskFilledUp': 'die Platte lief während der Aufgabe voll, ihre Dateien sind vielleicht unvollständig',
  'run.keepsFillingDisk': 'die Platte lief bei {count} Läufen voll; die Aufgabe braucht wohl mehr Platz, als frei ist',
  'run.workerDiskFull': 'die Platte ihres Rechners ist voll',
  'run.outOfMemory':
    'Der Aufgabe ging bei {used} der Speicher aus. Der Rechner hat {total}, und andere Programme belegten {others}.',
  'run.requeuedForMemory': 'bei {used} zurückgestellt, weil der Speicher knapp wurde',
  'run.noMemoryYet': 'nicht gestartet: wartet auf Speicher',
  'run.overRequestedMemory':
    'sie brauchte {used} Speicher, mehr als die verlangten {requested}; kopiere den Auftrag und setze seinen Speicher auf {next}',
  'run.overOwnerMemoryLimit':
    'es brauchte {used} Speicher, mit der Arbeit anderer mehr, als der Besitzer dieses Rechners leiht',
  'run.wrongVersion': 'hier ist {program} <t>{version}</t>, und der Auftrag braucht {sign}{needed}',
  'run.unknownVersion': 'in unbekannter Version',
  'run.cancelledBeforeStart': 'Die Arbeit wurde abgebrochen, bevor sie begann.',
  'run.noSuchElement': 'Die Liste der Aufgaben hat kein Element {index}.',
  'run.cannotCreateFiles': 'Ihre Dateien können hier nicht liegen: <t>{reason}</t>.',
  'run.sandboxNotSetUp': 'ihre Sandbox ließ sich nicht einrichten',
  'run.attemptStopped': 'Die Aufgabe wurde angehalten: <t>{reason}</t>',
  'run.lockRevoked': 'Die Sperre {lock} wurde weggenommen.',
  'run.sandboxBroken': 'die Abschottung, die sein Besitzer will, funktioniert nicht: <t>{problem}</t>',
  'run.stdinOffsetMismatch': 'Die Eingabe geht bei Byte {bytes} weiter, nicht bei {offset}.',
  'run.soonerElsewhere': 'ein anderer Rechner wird früher damit fertig',
  'run.inputsNotRefreshed': 'Seine Dateien ließen sich nicht lesen, als er die Sperre bekam: <t>{reason}</t>',
  'run.missedLockTurn': 'er war nicht bereit, als die Sperre {lock} für ihn frei war',
  'run.stoppedByOwner': 'sie wurde von Hand gestoppt',
  'run.lostTurn': 'er ist auf diesem Rechner nicht mehr als Nächstes dran',
  'run.filesUnreachable': 'ihre Dateien waren nicht erreichbar',
  'run.unexpectedError': 'Ein unerwarteter Fehler auf dem Rechner; Einzelheiten stehen in seinem Protokoll.',
  'run.ownerRunsNothing': 'sein Besitzer lässt ihn nichts ausführen',
  'run.submitterNoMember': 'der Auftraggeber ist kein Mitglied mehr',
  'run.submitterIsObserver': 'der Auftraggeber darf nur zusehen',
  'run.submitterNotAccepted': 'sein Besitzer lässt keine Arbeit dieses Auftraggebers laufen',
  'run.utf16Script': '{path} ist als UTF-16 gespeichert; speichere es als UTF-8 mit LF-Zeilenenden',
  'run.scriptWithBom':
    '{path} beginnt mit einer Byte-Order-Mark (BOM); speichere es als UTF-8 ohne sie, mit LF-Zeilenenden',
  'run.cmdLineBreak': 'cmd.exe und Batchdateien nehmen kein Argument mit Zeilenumbruch an',
  'run.cmdRunsOneLine':
    'cmd /c würde nur die erste Zeile ausführen; verbinde die Zeilen mit &&, oder schreibe sie in eine Batchdatei',
  'run.commandUnavailable': 'der Befehl des Auftrags ließ sich nicht holen',
  'run.variablesUnavailable': 'die Umgebungsvariablen des Auftrags ließen sich nicht holen',
  'run.cmdExpandsVariables': 'cmd.exe würde in „{text}“ Variablen ersetzen; übergib den Wert stattdessen mit --env',
  'run.notExecutableOnWindows':
    'Windows führt nur .exe-, .cmd-, .bat- und .ps1-Dateien sowie Skripte aus, die ihren Interpreter nennen',
  'run.interpreterMissing': 'es ist ein Skript für {name}, das nicht im PATH dieses Rechners liegt',
  'run.noSpaceForState': 'Für den gespeicherten Stand der Aufgabe ist nicht genug Platz.',
  'run.portInUse': 'Port {port} ist auf jenem Rechner schon belegt',
  'run.portNotAllowed': 'sein Besitzer schränkt fremde Arbeit ein, daher öffnet er dafür keine Ports',
  'run.drained': 'ihr Rechner wird geräumt',
  'run.shuttingDown': 'ihr Rechner fährt herunter',
  'run.toolFailed': '{program} ist gescheitert: {reason}',
  'run.setupChangedFetched':
    'Die Einrichtung hat {names} geändert, was ihr Rechner nur bei Bedarf holt und daher nicht behalten kann.',
  'run.sendSetupFiles': 'Trag diese Dateien unter --input ein.',
  'run.setupFailed': 'Die Einrichtung endete mit Exit-Code {exitCode}, in Aufgabe {task}',
  'run.cannotAttach': 'Aufgabe {task} nimmt jetzt keine solche Verbindung an.',
  'run.noRoom': 'die Aufgabe braucht {size} Speicherplatz, mehr als ihr Rechner entbehren kann',
  'run.inputUnreadable':
    '<t>{reason}</t> Führe den Auftrag noch einmal aus, um die Dateien zu benutzen, wie sie jetzt sind.',
  'run.outputLost':
    '{size} der Ausgabe gingen verloren, weil der Datenträger des ausführenden Rechners voll oder defekt ist.',
  'run.rulesTightened': 'die Regeln des Rechners wurden verschärft',
  'run.tryingPreviousCheckpoint': 'das Programm scheiterte am letzten Zwischenstand und bekommt daher den vorherigen',
};
