import type { results as english } from '../../english/node/results.ts';

export const results: Record<keyof typeof english, string> = {
  'results.goToSubmitter': 'Die Ergebnisse von Auftrag {id} gehen an {name}.',
  'results.downloadCopy': 'Lade stattdessen eine Kopie herunter.',
  'results.jobForgotten': 'Den Auftrag {selector} gibt es nicht mehr.',
  'results.locationForgotten': 'Wo die Ergebnisse von Auftrag {id} sind, ist nicht mehr bekannt.',
  'results.lookInJobFolder': 'Sieh in dem Ordner nach, aus dem er abgeschickt wurde.',
  'results.holderUnreachable': 'Die Ergebnisse liegen auf {name}, und dieser Rechner ist offline.',
  'results.turnOnAndRetry': 'Schalte {name} ein und versuch es noch einmal.',
  'results.expired': '{name} hat die Ergebnisse nicht mehr; sie werden {days} Tage aufbewahrt.',
  'results.runJobAgain': 'Führe den Auftrag noch einmal aus.',
  'results.notInFolder': '{path} aus Aufgabe {id}.{task} ist nicht in {folder}.',
  'results.maybeMoved': 'Es wurde vielleicht verschoben oder entfernt.',
  'results.behindLink': '{path} liegt hinter einem Link, der aus dem Ordner des Auftrags hinausführt.',
  'results.noLongerAFile': '{path} ist keine Datei mehr.',
  'results.notServed': 'Diese Ergebnisse sind auf {name}, das sie gerade nicht herausgibt.',
  'results.retryOrOpenThere':
    'Sieh noch einmal nach, wenn er an ist und die neueste Version hat, oder öffne Skein auf {name}.',
  'results.lostWithMachine': 'Einige Ergebnisse gingen mit dem Rechner verloren, der sie erzeugt hat.',
  'results.differentOutputs': 'die Aufgabe hat etwas anderes mitgebracht',
  'results.manifestMissing': 'die Liste der Aufgaben ist dort verloren',
  'results.notSubmittedHere': 'das ist kein Auftrag dieses Rechners',
  'results.foreignAttempt': 'der Versuch gehört nicht jenem Rechner',
  'results.attemptEnded': 'der Versuch ist vorbei',
  'results.outsideUnchecked':
    'Der Befehl hat {path} geschrieben, außerhalb des Ordners des Auftrags. Wenn das kein gemeinsames Laufwerk ist, liegt die Datei nur auf dem Rechner, der die Aufgabe ausgeführt hat.',
  'results.unrequestedFiles':
    'Aufgabe {job}.{index} hat etwas mitgebracht, das der Auftrag nicht verlangt hat; es wurde weggelassen: {names}<t>{more}</t>.',
  'results.needSpace': 'Aufgabe {job}.{index} bringt {size} mit: Schaff dafür etwas Platz auf dieser Platte.',
  'results.moreRemarks':
    'Nur die ersten {max} Hinweise werden aufgeführt. Die zu einer umgewandelten Datei stehen auch am Ende der Ausgabe ihrer Aufgabe.',
  'results.linkSkipped': '{path} ist ein Link aus seinem Ordner hinaus und wurde weggelassen.',
  'results.wouldChangeSettings': '{path} würde deine Einstellungen ändern; das Ergebnis heißt {other}.',
  'results.renamed': '{path} von <t>{owner}</t> wurde in {other} umbenannt.',
  'results.existingFileKept': '{path} war schon da und bleibt; das Ergebnis ist {other}.',
  'results.localName': '{path} heißt hier {name}.',
  'results.pathBlocked': '{path} ist im Weg; die Ergebnisse sind in {other}.',
  'results.folderReadOnly': '{path} ist schreibgeschützt; die Ergebnisse sind in {other}.',
  'results.renamedButGone':
    '{path} wurde während des Auftrags gelöscht oder verschoben und ist unter dem Namen zurück, den der Befehl vergeben hat.',
  'results.partialOutput': 'Was <t>{task}</t> vor dem Scheitern hinterließ, ist in {folder}.',
  'results.cancelledOutput': 'Was <t>{task}</t> vor dem Abbruch hinterließ, ist in {folder}.',
  'results.manifestGone': 'Die Liste der Aufgaben ist aus dem Dateispeicher verschwunden; die Ergebnisse bleiben dort.',
  'results.submitterUnreachable': 'Der Auftraggeber war nicht erreichbar, um die Ergebnisse zu nehmen.',
  'results.submitterRefused': 'Der Auftraggeber hat die Ergebnisse abgelehnt: <t>{reason}</t>',
  'results.movedSinceArrival': 'seit der Ankunft verschoben oder entfernt',
  'results.changedSinceArrival': 'seit der Ankunft geändert',
  'results.chooseOtherFolder': 'Nenne einen anderen Ordner für die Ergebnisse.',
  'results.notAFolder': 'Ergebnisse können nicht nach {path}: {name} ist kein Ordner.',
  'results.writeDenied': 'Ergebnisse können nicht nach {name}: Du darfst dort nicht schreiben.',
  'results.folder': 'Der Ordner für Ergebnisse',
  'results.notWritable': '{what} darf nicht geschrieben werden.',
  'results.blockedByFile': '{what} kann nicht angelegt werden: Dort ist etwas anderes als ein Ordner.',
  'results.fileChanged': '{name} wurde seit der Ankunft geändert.',
  'results.noFileManager': 'Kein Dateimanager kann diese Ergebnisse auf diesem Rechner zeigen.',
  'results.deletedOnWorker': 'Vom Befehl gelöscht, hier aber behalten: {names}',
  'results.outputNotMade': 'Der Befehl hat nichts erzeugt, was zu {pattern} passt.',
  'results.folderAway': 'die Ergebnisse lassen sich nicht schreiben, weil der Ordner {path} fehlt',
  'results.folderReplaced':
    'die Ergebnisse lassen sich nicht schreiben, weil der Ordner {path} in {renamed} umbenannt wurde',
  'results.renameFolderBack':
    'Entferne den neuen, leeren Ordner und gib dem alten seinen Namen zurück, dann macht Skein von selbst weiter.',
  'results.putFolderBack': 'Stell den Ordner wieder her, dann macht Skein von selbst weiter.',
  'results.restoreFolder': 'Stell den Ordner wieder her oder leg ihn neu an, dann macht Skein von selbst weiter.',
  'results.diskFull': 'die Ergebnisse lassen sich nicht nach {path} schreiben, weil die Platte voll ist',
  'results.backlog': 'frühere Ergebnisse müssen erst noch nach {path} geschrieben werden',
  'results.dropped': 'Auftrag {job} steht nicht mehr in der Liste. Aufgaben, deren Ergebnisse nie ankamen: {count}',
  'results.diskAway': 'die Ergebnisse lassen sich nicht schreiben, weil das Laufwerk unter {path} fehlt',
  'results.diskUnplugged': 'Das Laufwerk unter {path} ist nicht angeschlossen.',
  'results.connectAndRepeat': 'Schließ das Laufwerk an und versuch es noch einmal.',
  'results.connectOrCreate':
    'Schließ es an und versuch es noch einmal. Wenn du es nicht mehr benutzt, leg {path} mit einer beliebigen Datei darin an.',
  'results.heldForDisk': 'ein Laufwerk oder Ordner auf {name} fehlt, ist voll oder langsam',
  'results.seeSubmitter': 'Auftrag {id} läuft danach von selbst weiter. Die Ursache zeigt {name}.',
  'results.staysHeld': 'Auftrag {id} kann noch nicht weiterlaufen: <t>{reason}</t>.',
  'results.awaitedByFollower': 'die Ergebnisse von Auftrag {id} sind noch nicht in ihrem Ordner',
  'results.submissionForgotten':
    'Dieser Rechner hat seinen Eintrag zum Auftrag verloren, und diese Ergebnisse sind seitdem nicht angekommen. Fehlen sie in ihrem Ordner, starte den Auftrag neu.',
  'results.recoveredInto':
    'Dieser Rechner weiß nicht mehr, wohin die Ergebnisse sollten, daher liegen sie in {folder}.',
  'results.largerThanInput': '{path} ({size}) ist größer als das Original ({original}).',
  'results.cannotChange': 'Die Aufgabe hat {path} geändert, was sich auf diesem Rechner nicht ändern lässt.',
  'results.keyChangeRefused':
    'Die Aufgabe hat {path} geändert oder verschoben, und das ist ein privater Schlüssel. Führe diesen Schritt auf deinem eigenen Rechner aus.',
  'results.changeRefused': 'Die Aufgabe hat {path} geändert, was dieser Auftrag nicht ändern darf.',
  'results.changesStayed':
    'Änderungen an Abhängigkeiten und Einstellungen kommen nicht zurück, daher ist unverändert: {names}',
  'results.stepChangesOutside':
    'Dieser Schritt reicht seine Ergebnisse nur an spätere Schritte weiter, hat aber {names} geändert.',
  'results.giveStepFolder':
    'Gib dem Schritt mit „into“ einen eigenen Ordner. Dann werden seine Änderungen auch hier ausgeführt.',
  'results.stepLacksContent':
    'Der Schritt hat {names} umbenannt, verknüpft oder verlängert, ohne den Inhalt zu haben, und kann ihn daher nicht weiterreichen.',
  'results.addStepInput': 'Trage das beim Schritt unter „input“ ein.',
  'results.changesNotRecorded': 'Die Änderungen der Aufgabe konnten beim Auftraggeber nicht festgehalten werden.',
  'results.moveStays':
    'Die Aufgabe hat eine Datei nach oder aus {path} verschoben, und Änderungen dort kommen nicht zurück.',
  'results.nothingChanged': 'hier wurde nichts geändert. {reason}',
  'results.gitChangesStay':
    'Der Befehl hat das Git-Repository geändert, und Änderungen in .git kommen nicht zurück. Führe diesen Schritt auf deinem eigenen Rechner aus.',
  'results.newRepositoryStays':
    'Der Befehl hat das Git-Repository {path} angelegt, das nicht zurückkommt. Führe diesen Schritt auf deinem eigenen Rechner aus.',
  'results.rescued': 'Dateien eines unterbrochenen Laufs liegen im Ordner „{folder}“.',
  'results.unfinishedFolder': 'job {job} (unfinished)',
  'results.sameNotice': '{count} Dateien ({names}): {notice}',
  'results.similarNotices': '{count} Dateien ({names}) haben einen Hinweis wie diesen: {notice}',
  'results.appendInterrupted':
    'Skein wurde beim Anhängen von Zeilen an {path} unterbrochen, und etwas anderes hat die Datei seitdem geändert. Einige dieser Zeilen sind vielleicht doppelt oder unvollständig.',
  'results.appendedBeside': '{path} wurde nicht gesendet und bleibt; die neuen Zeilen stehen in {other}.',
  'results.appendedToNew':
    '{path} gab es noch nicht, daher hat jede Aufgabe eine eigene Datei begonnen; diese ist {other}. Für eine Datei mit allen Zeilen: Nimm den Auftrag zurück, lege {path} mit Kopfzeile oder leer an, und starte ihn erneut.',
  'changes.toEdit': 'Vom Befehl geändert, hier aber noch nicht: {names}.',
  'changes.toDelete': 'Vom Befehl gelöscht, hier aber behalten: {names}.',
  'changes.deleted': 'Auch hier gelöscht: {names}.',
  'changes.renamed': 'Auch hier umbenannt ({count}): {names}.',
  'changes.replaced': 'Hier ersetzt ({count}): {names}.',
  'changes.waiting': 'Diese Ergebnisse behalten einen vorläufigen Namen, bis entfernt ist, was sie ersetzen: {names}',
  'changes.toUndo': 'Das lässt sich rückgängig machen.',
  'changes.notWritten': 'Einige Änderungen waren hier nicht möglich: {names}. <t>{why}</t> „Übernehmen“ holt sie nach.',
  'changes.becauseTwins':
    'Verschiedene Aufgaben haben Dateien mit demselben Inhalt gelöscht, ohne voneinander zu wissen. „Übernehmen“ löscht sie trotzdem.',
  'changes.becauseTaken':
    'Der Befehl lief ohne Sandbox und hat nichts an ihrer Stelle zurückgegeben. Vielleicht hat er sie auf dem anderen Rechner verschoben. Verschiebe sie innerhalb des Auftragsordners, oder führe ihn auf diesem Rechner aus. „Übernehmen“ löscht sie trotzdem.',
  'changes.becauseMovedOutside':
    'Der Befehl hat sie vielleicht auf dem anderen Rechner nach {causes} verschoben, von wo nichts zurückkommt. Verschiebe sie innerhalb des Auftragsordners, oder führe ihn auf diesem Rechner aus. „Übernehmen“ löscht sie trotzdem.',
  'changes.becauseRenamed': 'Sie wurde in {causes} umbenannt und ist inzwischen geändert oder nicht mehr da.',
  'changes.folderNotFound': 'Die Dateien von Auftrag {job} sind nicht in {folder}; deshalb wurde nichts geändert.',
  'changes.findFolder':
    'Liegt der Ordner auf einem anderen Laufwerk, schließe es an. Wurde er umbenannt oder verschoben, lege ihn zurück.',
  'changes.nothingToUndo': 'In {folder} gibt es keine Änderung eines Auftrags mehr, die sich rückgängig machen lässt.',
  'changes.needsJobOrFolder': 'Zum Rückgängigmachen braucht es einen Auftrag oder einen Ordner.',
  'results.keepsChanging': '{path} ändert sich laufend, während das Ergebnis geschrieben wird.',
  'changes.notDeleted': 'Vom Befehl gelöscht, hier aber behalten: {names}. <t>{why}</t>',
  'changes.notEdited': 'Vom Befehl geändert, hier aber nicht: {names}. <t>{why}</t>',
  'changes.unseen': 'Ersetzt, obwohl der Befehl deine Fassung nicht bekommen hat: {names}.',
  'changes.conflict':
    'Mehrere Aufgaben haben dieselbe Datei geändert, ohne die Änderungen der anderen zu sehen: {names}. Jede abweichende Fassung bleibt erhalten.',
  'changes.same': 'Mehrere Aufgaben haben dieselbe Datei mit demselben Inhalt angelegt; er ist einmal hier: {names}.',
  'changes.ignored': 'Ignorierte Dateien haben sich geändert und bleiben auf dem anderen Rechner: {names}.',
  'changes.unnamed':
    'Vom Befehl geändert, aber nicht zurückgeschickt, weil sie nicht als Ergebnis genannt sind: {names}.',
  'changes.superseded':
    'Die Zeilen, die diese Aufgaben früher angehängt hatten, wurden durch ihre neuen ersetzt: {names}.',
  'changes.undone': 'Dieser Auftrag wurde rückgängig gemacht.',
  'changes.unfinished':
    'der Befehl war erfolgreich, aber diese Änderungen fehlen hier: {names}. „Übernehmen“ holt sie nach',
  'changes.unfinishedUnseen':
    'der Befehl hat {unseen} nicht gesehen, deshalb bleibt deine Fassung. Füge sie den Dateien des Auftrags hinzu und starte ihn noch einmal. Soll sie ersetzt werden, ändert „Trotzdem übernehmen“ {names}, und „Rückgängig machen“ holt deine Dateien zurück',
  'changes.unfinishedNeedsForce':
    'der Befehl war erfolgreich, aber diese Änderungen würden Dateien von dir kosten: {names}. „Trotzdem übernehmen“ führt sie aus, und „Rückgängig machen“ holt deine Dateien zurück',
  'changes.unmerged':
    'Aufgaben haben dieselbe Datei geändert, ohne die Änderungen der anderen zu sehen: {names}. Lass jede ihre eigene Datei schreiben oder Zeilen an eine anhängen, die schon ihre Kopfzeile hat',
  'changes.becauseExisting':
    'Der Befehl hat die Datei, die hier so heißt, nicht bekommen. Starte den Auftrag noch einmal mit dieser Datei, oder ersetze sie mit „Trotzdem übernehmen“.',
  'changes.becauseOldLines':
    'Der Befehl hat die Zeilen, die hier stehen, nicht bekommen; seine eigenen sind deshalb noch nicht angehängt.',
  'changes.becauseSetting': 'Sie gehört zu den Einstellungen in deinem Benutzerordner.',
  'changes.becauseForeign':
    'Git ignoriert sie, und sie stammen von einem anderen System oder Prozessor, laufen hier also vielleicht nicht.',
  'changes.becauseLarge':
    'Git ignoriert sie, und sie sind groß. Sobald sie hier sind, werden sie jedes Mal mitgesendet.',
  'changes.becauseBlocked': 'Ein Link, eine Datei oder ein geschützter Ordner ist im Weg.',
  'changes.becauseLinkOutside': 'Es ist ein Link, der aus dem Ordner hinausführt.',
  'changes.becauseChanged': 'Die Datei hier hat sich inzwischen geändert.',
  'changes.becauseConflict':
    'Mehrere Aufgaben haben sie verschieden geändert; das lässt sich nicht zusammenführen. „Rückgängig machen“ nimmt den Auftrag zurück',
  'changes.becauseTaskFailed': 'Die Aufgabe ist fehlgeschlagen.',
  'changes.becauseNotFromHere':
    'Skein löscht nur ganze Dateien, die es aus dem Ergebnisordner gesendet hat, und keine hinter einem Link.',
  'changes.becauseResultsMissing':
    'Es kann die einzige Kopie sein, denn Dateien, die die Aufgabe geschrieben oder als Duplikat behalten hat, liegen hier nicht unter ihrem Namen: {causes}.',
  'changes.becauseStillNeeded':
    'Andere Aufgaben haben sie auch bekommen, und nicht alle sind gelungen. Wiederhole diese, oder starte den Auftrag ohne ihre Dateien neu.',
  'changes.becauseNotEmpty': 'Der Ordner enthält hier noch andere Dateien.',
  'changes.becauseSourceGone': 'Sie kann aus einer Datei entstanden sein, die es nicht mehr gibt: {causes}.',
  'changes.becauseNoRoom': 'Für eine Kopie ist kein Platz. Schaffe Platz oder erhöhe die Grenze in den Einstellungen.',
  'changes.becauseNotKept':
    'Es gibt keine Kopie: Sie war ein früheres Ergebnis desselben Befehls, oder es war kein Platz.',
  'changes.becauseExpired':
    'Skein hat keine Kopie davon. Kopien laufen nach {days} Tagen oder aus Platzmangel ab, und von einer nur umbenannten Datei gibt es keine.',
  'changes.becauseDiskWasFull': 'Ihre Kopie wurde vorzeitig gelöscht, weil der Datenträger voll war.',
  'changes.becauseOverLimit': 'Ihre Kopie wurde wegen der für Skein eingestellten Speichergrenze vorzeitig gelöscht.',
  'changes.becauseUnwritable':
    'Sie ließ sich nicht lesen oder schreiben: Vielleicht ist der Datenträger voll, oder er erlaubt den Namen oder die Änderung nicht.',
  'changes.runThere': 'Versuche es dort.',
  'changes.notFinished': 'Auftrag {job} läuft noch, oder seine Ergebnisse sind noch unterwegs.',
  'changes.waitOrCancel': 'Warte darauf, oder brich ihn ab.',
  'changes.notFetched': 'Einige Ergebnisse von Auftrag {job} liegen noch auf anderen Rechnern.',
  'changes.fetchFirst': 'Hole sie zuerst.',
  'changes.noneOnRecord': 'Dieser Rechner hat keine Aufzeichnung über Änderungen eines Auftrags.',
  'changes.notOnRecord':
    'Dieser Rechner hat keine Aufzeichnung darüber, was Auftrag {job} geändert hat, oder sie ist abgelaufen.',
  'changes.keptFor': 'Skein bewahrt Änderungen {days} Tage auf, und zwar auf dem Rechner, von dem der Auftrag stammt.',
  'changes.wholeJobsOnly': '{selector} ist eine einzelne Aufgabe; Änderungen gelten aber für den ganzen Auftrag.',
  'changes.nameTheJob': 'Nenne den Auftrag: {job}',
  'changes.copiesStay':
    '{size} sind Kopien von Dateien, die Aufträge ersetzt oder entfernt haben; sie bleiben {days} Tage.',
  'changes.copiesLostToFullDisk':
    'Der Datenträger war voll, deshalb wurden Kopien vorzeitig gelöscht. Was diese Aufträge ersetzt oder entfernt haben, lässt sich nicht wiederherstellen: {jobs}',
  'changes.copiesLostToLimit':
    'Kopien überschritten die Speichergrenze und wurden vorzeitig gelöscht. Was diese Aufträge ersetzt oder entfernt haben, lässt sich nicht wiederherstellen: {jobs}',
  'results.noRoomToLog':
    'Skein kann die Änderungen nicht festhalten: Die Festplatte mit seinen eigenen Dateien ist vielleicht voll.',
  'results.ownerChanged': '{path} gehörte einem anderen Benutzer und gehört nach dem Ersetzen dir.',
  'results.redated':
    'Diese Dateien hatten auf dem anderen Rechner die aktuelle Zeit, damit Builds ihre Änderung bemerken: {names}.',
  'results.ignoredUnchecked':
    'Ignorierte Ordner, die für eine Prüfung auf Änderungen zu groß sind, blieben auf dem anderen Rechner: {names}.',
  'results.noRoomToReplace': '{path} bleibt, weil für eine Kopie kein Platz ist; das Ergebnis ist {other}.',
  'results.editedElsewhere': '{path} bleibt, wie es war; die Fassung des Befehls liegt in {folder}.',
  'changes.becauseInUse': 'Sie gehört zu einer Datenbank, die hier geöffnet ist.',
  'results.databaseOpen': '{path} bleibt, weil die Datenbank hier geöffnet ist; das Ergebnis ist {other}.',
  'results.fromEarlierRun':
    '{path} stammt nicht aus diesem Lauf: Ein früherer hat sie auf dem anderen Rechner hinterlassen.',
  'changes.twins':
    'Verschiedene Aufgaben haben Dateien mit demselben Inhalt gelöscht, ohne voneinander zu wissen: {names}.',
  'changes.header':
    'Jede Aufgabe fand diese Datei leer vor und begann mit derselben Zeile, die nun mehrmals darin steht: {names}.',
  'changes.removeFirst': 'Einige Ergebnisse lassen sich nicht schreiben. Entferne den Auftrag, um sie aufzugeben.',
  'results.writtenAbove': 'Außerhalb des Ordners geschrieben und daher nicht zurückgekommen: {names}',
};
