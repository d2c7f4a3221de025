import type { submit as english } from '../../english/node/submit.ts';

export const submit: Record<keyof typeof english, string> = {
  'submit.cannotQuote': 'Der Wert „{text}“ lässt sich innerhalb von {syntax} nicht maskieren.',
  'submit.movePlaceholder': 'Setz den Platzhalter an eine andere Stelle im Skript, oder übergib den Wert mit --env.',
  'submit.nulInCommand': 'Der Befehl enthält ein Nullzeichen, das sich keinem Programm übergeben lässt.',
  'submit.removeIt': 'Nimm es heraus.',
  'submit.messageIsStdin': 'Jede Aufgabe hat ihre Nachricht als Standardeingabe, und keine andere.',
  'submit.notConnectedYet': 'Dieser Rechner hat noch keinen Kontakt zu den anderen.',
  'submit.queueEmpty': 'Keine Nachricht von „{queue}“ wartet.',
  'submit.inspectQueue': 'Siehe {queue} auf der Seite „Warteschlangen“.',
  'submit.messagesRequeued': 'Nachrichten von „{queue}“ gingen zurück, bevor der Auftrag fertig war.',
  'submit.submitAgain': 'Schick ihn noch einmal ab.',
  'submit.elementUnused': 'Das Skript nutzt weder {element} noch "$1", also führt jede Aufgabe denselben Befehl aus.',
  'submit.columnList': 'Spalten sind: {names}<t>{more}</t>.',
  'submit.andMore': 'und weitere',
  'submit.noColumnUsed': 'Der Befehl benutzt keine Spalte der Tabelle.',
  'submit.firstRowIsHeader':
    'Die erste Zeile ({row}) gilt als Kopfzeile und bekommt keine Aufgabe, enthält aber vielleicht Daten.',
  'submit.outputConflict': '--output und --no-output gehen nicht zusammen.',
  'submit.omitOne': 'Lass eins davon weg.',
  'submit.onlyEarlierResults': 'Es passen nur Ergebnisse früherer Läufe: {names}.',
  'submit.taskFileGone': '{path} wurde verschoben oder gelöscht, seit der Auftrag gestartet wurde.',
  'submit.giveFullName': 'Um eines davon zu bearbeiten, gib seinen vollen Namen an.',
  'submit.earlierResultsSkipped': 'Nicht als Eingabe verwendet, weil es von einem früheren Lauf stammt: {names}.',
  'submit.followOneMachine': 'Nur einem Programm kann man folgen.',
  'submit.useWaitAndLogs': 'Die Seite des Auftrags zeigt die Ausgabe jedes Rechners.',
  'submit.ownerAskedFirst': '{name}: Sein Besitzer wird zuerst gefragt. Die Aufgabe wartet.',
  'submit.machineLeftOut': '{name} wird ausgelassen: <t>{reason}</t>.',
  'submit.machineUnavailable': '<t>{name}</t>: <t>{reason}</t>. Die Aufgabe wartet.',
  'submit.machinesSandboxed':
    'Auf {names} läuft der Befehl in einer Sandbox. Er sieht dort weder die Dateien des Besitzers noch die echten Laufwerke und Prozesse.',
  'submit.machineOffline': '{name} ist weg: Die Aufgabe wartet, bis er zurück ist.',
  'submit.noEligibleMachine': 'Kein Rechner darf es ausführen.',
  'submit.listPeers': 'Die Seite „Rechner“ zeigt sie.',
  'submit.notSentEarlierResult':
    'Nicht mitgeschickt, weil ein früherer Lauf es erzeugt hat: {names}. Falls der Befehl es liest, trag es unter --input ein.',
  'submit.notSentSecret':
    'Nicht mitgeschickt, weil es wie ein Geheimnis aussieht: {names}. Zum Mitschicken trag es unter --input ein.',
  'submit.notSentFolder':
    'Nicht mitgeschickt, weil es ein Ordner ist: {names}. Zum Mitschicken trag es unter --input ein.',
  'submit.notSentOutput':
    'Nicht mitgeschickt, weil --output es nennt: {names}. Falls der Befehl es liest, trag es unter --input ein.',
  'submit.notSentExcluded':
    'Nicht mitgeschickt, weil es ausgeschlossen ist: {names}. Zum Mitschicken trag es unter --input ein.',
  'submit.notSentPattern':
    'Nicht mitgeschickt, weil es ein Muster ist: {names}. Zum Mitschicken trag es unter --input ein.',
  'submit.notSentLink':
    'Nicht mitgeschickt, weil ein Link aus diesem Ordner herausführt: {names}. Zum Mitschicken trag es unter --input ein.',
  'submit.notSentOutside':
    'Nicht mitgeschickt, weil es außerhalb dieses Ordners liegt: {names}. Zum Mitschicken trag es unter --input ein und nenne im Befehl nur den Dateinamen.',
  'submit.pathInHome': 'Der Befehl nennt {path} in deinem Benutzerordner. Andere Rechner haben das nicht.',
  'submit.pathInHomeHint':
    'Führe den Befehl mit einem relativen Pfad in einem Ordner aus, der es enthält, oder trag es unter --input ein und nenne nur den Namen. Sollen Ergebnisse dort ankommen, nenne nur ihren Namen und trag den Ordner unter --into ein. Für Benutzerordner auf einem gemeinsamen Laufwerk wähle --real-home.',
  'submit.pathAbove': 'Der Befehl nennt {path} außerhalb des Ordners, der gesendet wird. Eine Aufgabe hat das nicht.',
  'submit.pathAboveHint':
    'Führe den Befehl in {folder} aus, mit Pfaden, die dort beginnen. Sollen Ergebnisse in einem anderen Ordner ankommen, trag ihn unter --into ein.',
  'submit.notSentAbsolute':
    'Nicht mitgeschickt, weil der Pfad absolut ist: {names}. Zum Mitschicken gib den Pfad relativ zu diesem Ordner an.',
  'submit.sendingNamedFiles': 'Es gehen {total} mit, die der Befehl nennt: {sizes}.',
  'submit.cannotTryMessages':
    'Nachrichten einer Warteschlange lassen sich nicht ausprobieren: Was gelingt, ist endgültig erledigt.',
  'submit.useTestQueue': 'Leg eine Nachricht dafür in eine eigene Warteschlange.',
  'submit.tooManyToGather': 'Es gibt mehr als {max} Ergebnisse einzusammeln.',
  'submit.gatherInParts': 'Sammle jeden Teil in einem eigenen Schritt ein.',
  'submit.resultsForgotten': 'Die Ergebnisse von Auftrag {job} sind nicht mehr verzeichnet.',
  'submit.submitStepsAgain': 'Reiche die Schritte noch einmal ein.',
  'submit.noFilesReturned': 'Auftrag {id} hat nichts zurückgebracht.',
  'submit.nameOutputs': 'Nenne mit --output, was er erzeugt.',
  'submit.resultsElsewhere': 'Die Ergebnisse von Auftrag {id} sind nicht auf diesem Rechner.',
  'submit.gatherOnSubmitter': 'Sammle sie auf dem Rechner ein, der den Auftrag abgeschickt hat.',
  'submit.jobNotSucceeded': 'Auftrag {id} ist nicht gelungen: <t>{state}</t>.',
  'submit.retryFailed': 'Wiederhole, was in Auftrag {id} gescheitert ist.',
  'submit.resultsPending': 'Die Ergebnisse von Auftrag {id} sind noch nicht da.',
  'submit.waitForResults': 'Warte auf die Ergebnisse von Auftrag {id}.',
  'submit.resultGone': '{path} aus Auftrag {id} ist weg.',
  'submit.runAgain': 'Führe Auftrag {id} noch einmal aus.',
  'submit.excludedFiles': 'Durch --exclude oder eine Ignore-Datei ausgeschlossen: {names}.',
  'submit.secretVariablesStay':
    'Diese Variablen sehen geheim aus, daher bekommt der Auftrag sie nicht: {names}. So geht eine an die ausführenden Rechner: --env NAME',
  'submit.profileVariablesStay':
    'Aufgaben auf anderen Rechnern laufen ohne diese Variablen deines Profils und liefern womöglich ein anderes Ergebnis: {names}.',
  'submit.secretsInFilesStay':
    'Dateien dieses Ordners nennen Variablen, die geheim aussehen, daher bekommen andere Rechner sie nicht: {names}.',
  'submit.loginUnknown':
    'Deine Login-Shell hat ihre Variablen nicht genannt. Daher werden diese auch gesendet, wenn nur ihre Startdateien sie setzen: {names}. Entferne die, die hierbleiben sollen, und nenne jede nötige mit --env NAME.',
  'submit.activatedEnvironment':
    '{program} nutzt die aktivierte Python-Umgebung {folder}, die den anderen Rechnern fehlt.',
  'submit.mayUseEnvironment':
    '{program} startet womöglich Programme der aktivierten Python-Umgebung {folder}, die den anderen Rechnern fehlt.',
  'submit.leftOutWithoutEnvironment':
    'Diese Rechner können die Python-Umgebung {folder} nicht nutzen und bleiben außen vor: {names}. Braucht der Befehl sie nicht, deaktiviere sie.',
  'submit.localEnvironment': '{program} gehört zur Python-Umgebung {folder}, die auf diesem Rechner bleibt.',
  'submit.installEnvironment':
    'Nenne mit --setup den Befehl, der sie anlegt (etwa --setup "uv sync"). Oder nenne ihre Pakete mit --with (etwa --with requirements.txt), und rufe das Programm ohne seinen Pfad auf.',
  'submit.linksLeadOut':
    'Diese Verknüpfungen führen aus dem Projekt hinaus, zu Dateien, die der Befehl brauchen könnte: {names}.',
  'submit.sendOrExcludeLinks':
    'Um diese Dateien zu senden, trage die Verknüpfungen unter --input ein. Sollen sie hierbleiben, trage sie unter --exclude ein.',
  'submit.namePackages':
    'Nenne ihre Pakete mit --with (etwa --with requirements.txt), oder installiere sie mit --setup und rufe jenes Python mit seinem Pfad auf, etwa .venv/bin/python. Soll gelten, was jeder Rechner hat, deaktiviere die Umgebung.',
  'submit.linkTargetsNotSent': 'Diese Verknüpfungen zeigen auf Dateien, die nicht mitgeschickt werden: {names}',
  'submit.sendingIgnoredFolders':
    'Es gehen Ordner mit, die man meist ignoriert: {folders}. Zum Weglassen trag sie unter --exclude ein.',
  'submit.alreadyFinished': 'Auftrag {id} ist schon vorbei: <t>{state}</t>.',
  'submit.retryOrFollowEnded': 'Wiederhole Auftrag {id}, oder folge ihm, wie er auch endete: {id}:ended',
  'submit.duplicateFollower':
    'Auftrag {id} wartet schon mit demselben Befehl. Brich ihn ab, damit der Befehl nur einmal läuft.',
  'submit.selectByAttribute': 'Für das, was Rechner haben, schreib tag:studio, gpu oder ram>=32G.',
  'submit.tooManyArguments': 'Der Befehl hätte {count} Wörter, mehr als {max}.',
  'submit.listFilesInShell': 'Lass eine Shell die Dateien auflisten, etwa: sh -c "cat *.txt"',
  'submit.textAmongNumbers':
    'In Zeile {line} steht Text, wo alle anderen Zahlen haben: Sie wird trotzdem eine Aufgabe.',
  'submit.tooFewCells': 'In Zeile {line} fehlen Zellen: Sie wird trotzdem eine Aufgabe, mit leeren Werten.',
  'submit.looksLikeTotal': 'Zeile {line} sieht aus wie die Summe der anderen: Sie wird trotzdem eine Aufgabe.',
  'submit.paddedCell': 'In Zeile {line} stehen Leerzeichen vor oder hinter einem Wert: Ihre Aufgabe bekommt sie mit.',
  'submit.omitNewOnly': 'Um sie trotzdem alle auszuführen, schalte --new-only aus.',
  'submit.takeMessages': 'Nachrichten einer Warteschlange nehmen',
  'submit.takeLock': 'eine Sperre nehmen',
  'submit.waitForJobs': 'auf andere Aufträge warten',
  'submit.balancedCannot':
    'Ein Auftrag, den dieser Rechner selbst verteilt, kann nicht <t>{what}</t>: Das braucht den Koordinator.',
  'submit.omitBalanced': 'Lass den Koordinator die Aufgaben zuteilen: Wähle eine andere Strategie als Balanced.',
  'submit.privateJobWithQueue': 'Jedes Mitglied liest, was in einer Warteschlange ist, und dieser Auftrag ist privat.',
  'submit.pathsCollide': '{first} und {second} lägen im Ordner einer Aufgabe beide unter {path}.',
  'submit.useCommonFolder': 'Schick den Auftrag aus einem Ordner ab, der beide enthält.',
  'submit.delInElement': 'Ein Element enthält das Steuerzeichen DEL.',
  'submit.removeDel': 'Nimm es heraus, oder gib höchstens {max} Elemente an.',
  'submit.largeJobConditions':
    'Mehr sind für Aufträge, die der Koordinator verteilt und die keiner Warteschlange etwas melden.',
  'submit.tooManyTasks': 'Der Auftrag hat {count} Aufgaben: Er darf {max} haben.',
  'submit.splitJob': 'Teile sie und mach für jeden Teil einen Auftrag.',
  'submit.messagesNotTaken': 'Die Nachrichten des Auftrags wurden nicht genommen.',
  'submit.emptyLine': 'Zeile {line} ist leer und bekommt wie die anderen eine Aufgabe.',
  'submit.emptyRange': 'Der Bereich {from} bis {to} ist leer.',
  'submit.rangeOrder': 'Die zweite Zahl darf nicht kleiner sein als die erste.',
  'submit.commandTooLarge': 'Befehl und Umgebung brauchen {bytes} Bytes, mehr als {max}.',
  'submit.useInputFile': 'Schreib lange Daten in eine Eingabedatei.',
  'submit.outputOutsideFolder': 'Das Ergebnis {output} liegt nicht im eigenen Ordner der Aufgabe.',
  'submit.useRelativeOutputs':
    'Nenne Ergebnisse vom Ordner aus, in dem das Programm läuft. Sollen sie anderswo ankommen, trag den Ordner unter --into ein.',
  'submit.noJobNumber': 'Das Protokoll hat dem Auftrag keine Nummer gegeben.',
  'submit.moreWarnings': 'Und {count} weitere dieser Art.',
  'submit.unlessAppended': 'Eine Aufgabe, die Dateien bei Bedarf holt, braucht keinen, wenn sie an diese nur anhängt.',
  'submit.folderPerTask':
    'Aufgaben bringen vielleicht Dateien mit gleichen Namen zurück: Jede bekommt einen Ordner in {folder}, etwa {example}.',
  'submit.useOneFolder': 'Wenn sich die Namen unterscheiden, verlange „{pattern}“: Dann liegen alle in einem Ordner.',
  'submit.noRows': 'Die Tabelle hat unter den Spaltennamen keine Zeilen.',
  'submit.addRowOrNoHeader': 'Gib mindestens eine Zeile an, oder schalte „Die erste Zeile nennt die Spalten“ aus.',
  'submit.tooManyRows': 'Die Tabelle hat {count} Zeilen: Ein Auftrag darf {max} Aufgaben haben.',
  'submit.nulInCell': 'Eine Zelle enthält ein Nullzeichen, das kein Programm bekommen kann.',
  'submit.duplicateColumn': 'Mehrere Spalten heißen {name}.',
  'submit.tooManyCells': 'Zeile {line} hat {cells} Zellen, aber Zeile {headerLine} nennt {columns} Spalten.',
  'submit.quoteSeparators':
    'Setz eine Zelle, die das Trennzeichen enthält, in Anführungszeichen und die Namen der Spalten in die erste Zeile.',
  'submit.titleSkipped': 'Als Überschrift der Tabelle genommen, nicht als Zeile: {title}.',
  'submit.unclosedQuote': 'Ein Anführungszeichen wird geöffnet und nie geschlossen.',
  'submit.misplacedQuote': 'Zeile {line}: Ein Anführungszeichen steht, wo keins stehen darf.',
  'submit.quoteWholeCell':
    'Setz die ganze Zelle in Anführungszeichen, direkt an die Trennzeichen, und verdopple die inneren: "5"" disk".',
  'submit.ambiguousSeparator': 'Die Zellen können durch „{first}“ oder durch „{second}“ getrennt sein.',
  'submit.nameSeparator': 'Sag es in einer eigenen ersten Zeile: sep={separator}',
  'submit.theList': 'Die Liste',
  'submit.entry': 'Eintrag {number}',
  'submit.notJsonObject': '<t>{where}</t> ist kein JSON-Objekt.',
  'submit.invalidJson': '<t>{where}</t> ist kein JSON.',
  'submit.staleUpstreamFile': 'Auftrag {job} hat {path} nicht erzeugt; die Datei dieses Namens ist älter.',
  'submit.showJob': 'Öffne Auftrag {job}, um zu sehen, was er getan hat.',
  'submit.upstreamMayReplace':
    'Auftrag {job} kann {path} noch ersetzen, und dieser Auftrag bekäme die Datei, wie sie jetzt ist.',
  'submit.upstreamUnfinished': 'Job {job} kann noch Dateien ändern, die dieser Job so bekäme, wie sie jetzt sind.',
  'submit.submitWhenArrived': 'Warte auf Job {job} und reiche diesen danach ein.',
  'submit.gatherInsteadOfAfter':
    'Um die Dateien erst zu lesen, wenn seine Ergebnisse da sind, trag {job} unter --gather statt unter --after ein.',
  'submit.resultsOnWorkers': 'Die Ergebnisse von Auftrag {id} liegen noch auf den Rechnern, die sie erzeugt haben.',
  'submit.fetchFirst': 'Hole sie zuerst auf der Seite von Auftrag {id}.',
  'submit.selectorIsTask': '{selector} ist eine Aufgabe.',
  'submit.followWholeJobs': 'Ein Auftrag kann auf ganze Aufträge folgen.',
  'submit.onlyTaskUpToDate': 'Nichts ist neu: Seine einzige Aufgabe ist schon gelungen.',
  'submit.allUpToDate': 'Nichts ist neu: Alle {count} Aufgaben sind schon gelungen.',
  'submit.noneFailed': 'Nichts zu wiederholen: Keine Aufgabe von Auftrag {id} ist fehlgeschlagen.',
  'submit.earlierJobUnknown': 'Dieser Rechner kennt die Aufgaben von Auftrag {id} nicht.',
  'submit.failedAreGone': 'Zuvor fehlgeschlagen, aber nicht mehr aufgeführt: {names}.',
  'submit.newLinesInstead': 'Stattdessen läuft, was neu in der Liste ist ({count}).',
  'submit.listShifted':
    'Die Liste hat sich seit Auftrag {id} geändert, sodass seine fehlgeschlagenen Aufgaben andere Nummern oder Gruppen bekämen.',
  'submit.oneSkipped': 'Eine Aufgabe ist schon gelungen und wird ausgelassen.',
  'submit.severalSkipped': '{count} Aufgaben sind schon gelungen und werden ausgelassen.',
  'submit.noHeaderOrNames':
    'Wenn sie Daten enthält, schalte „Die erste Zeile nennt die Spalten“ aus. Ist sie die Kopfzeile, nenne eine Spalte bei ihrem Namen.',
  'submit.useList': 'Für eine Aufgabe je Wert gib eine Liste wie x=a,b,c an und schreibe {placeholder}.',
  'submit.useListOrArray': 'Schreib {placeholder} in den Befehl. Um einen Befehl mehrmals auszuführen, nimm --array.',
  'submit.unknownPlaceholder':
    '{placeholder} ist kein Platzhalter dieses Auftrags, also bekommt jede Aufgabe den Text unverändert.',
  'submit.meantPlaceholder': 'Meintest du {placeholder}?',
  'submit.placeholderList': 'Die Platzhalter sind: {names}<t>{more}</t>.',
  'submit.useIndex': 'Für die Nummer der Aufgabe, ab 0 gezählt, schreibe {placeholder}.',
  'submit.lacksUsedCell': 'In Zeile {line} fehlt eine Zelle, die der Befehl benutzt.',
  'submit.completeRow': 'Ergänze oder entferne diese Zeile.',
  'submit.isUnitsRow': 'In Zeile {line} steht nur Text, wo alle anderen Zeilen Zahlen haben.',
  'submit.isTotalRow': 'Zeile {line} ist die Summe der anderen Zeilen.',
  'submit.removeRow': 'Entferne diese Zeile, damit sie keine Aufgabe bekommt.',
  'submit.runAsWritten': 'Um den Auftrag so auszuführen, wie er ist, nimm --as-written.',
  'submit.jobHasNoLines': '{placeholder} hat hier keinen Wert: Der Auftrag hat keine Zeilen.',
  'submit.jobHasNoFiles': '{placeholder} hat hier keinen Wert: Der Auftrag hat keine Dateien.',
  'submit.useOptionOrEscape': 'Nimm <t>{option}</t>, oder schreib {escaped}, wenn der Text selbst gemeint ist.',
  'submit.useColumnNumber': 'Nenne die Spalte bei ihrer Nummer, etwa {example}.',
  'submit.oneObjectPerLine': 'Schreib ein Objekt je Zeile, etwa {example}.',
  'submit.invalidStateFolder': 'Der Zustandsordner „{path}“ ist kein Unterordner des Aufgabenordners.',
  'submit.stateFolderExample': 'Gib einen relativen Pfad an, etwa: checkpoints',
  'submit.portNeedsName': 'Ein Auftrag mit --port braucht einen Namen, der als Dienstname taugt.',
  'submit.serviceNameExample': 'Nimm Buchstaben, Ziffern und Bindestriche, etwa: wiki',
  'submit.replicasNeedKeepRunning': '--replicas braucht --keep-running.',
  'submit.useArray': 'Um einen Befehl mehrmals auszuführen, nimm --array.',
  'submit.eachExamples': 'Gib einen Namen und seine Werte an, etwa lr=0.1,0.01 oder seed=1-5.',
  'submit.placeholderTaken': 'Der Platzhalter {placeholder} hat schon eine Bedeutung.',
  'submit.listUnused': 'Der Befehl benutzt {placeholder} nicht und läuft daher mehrmals unverändert.',
  'submit.batchNeedsList': '--batch braucht bis zu {max} Dateien, Zeilen oder Zahlen.',
  'submit.omitBatch': 'Lass --batch weg oder teile den Auftrag.',
  'submit.webhookExample': 'Gib eine Adresse an, die mit https:// oder http:// beginnt.',
  'submit.eachResultNeedsSteps': 'each-result geht nur in einem Schritt einer Auftragsdatei.',
  'submit.noCommand': 'Es gibt keinen Befehl, der ausgeführt werden könnte.',
  'submit.giveCommand': 'Gib einen ein.',
  'submit.notAProject': '{folder} ist kein Projekt: Alle eigenen Dateien würden gesendet',
  'submit.wideProject': 'In {folder} sammeln sich Dateien, die nicht zusammengehören, und alle würden gesendet',
  'submit.runInWideFolder': 'Wähle einen Ordner, der nur das Projekt enthält.',
  'submit.changeToProject': 'Wähle den Ordner des Projekts.',
  'submit.copyDoesNotFit': 'Auf diesem Rechner ist nicht genug Platz frei für eine Kopie der Eingabe ({size}).',
  'submit.useNoCopy': 'Gib Speicherplatz frei, oder wähle weniger Dateien.',
  'submit.notCopied':
    'Skein liest die Eingabedateien dort, wo sie liegen. Lass sie bis zum Ende des Auftrags unverändert und angeschlossen.',
  'submit.notReadToEnd': 'das Einreichen wurde unterbrochen oder schlug fehl',
  'submit.jobMayExist':
    'Auftrag {job} besteht vielleicht und läuft weiter. Sieh nach, bevor du ihn noch einmal einreichst.',
  'submit.planRunMayExist':
    'Ein Auftrag von Plan {name} besteht vielleicht und läuft weiter. Sieh im Plan nach, bevor du es noch einmal versuchst.',
  'submit.planMayExist':
    '„{name}“ wurde vielleicht geplant und läuft dann. Sieh in den Plänen nach, bevor du es noch einmal einreichst.',
  'submit.startedJobCancelled': 'Auftrag {job} hatte schon begonnen und wurde abgebrochen.',
  'submit.skippedUnknown': 'Ob Dateien anderer Art übersprungen wurden, ließ sich nicht prüfen: {reason}',
  'submit.unknownDynamicRange':
    'Ob diese Videos HDR sind, ließ sich nicht lesen. Falls ja, werden ihre Ergebnisse blass aussehen: {names}',
  'submit.disksUnknown': 'Ob das Laufwerk von {folder} angeschlossen ist, ließ sich nicht prüfen: {reason}',
  'submit.skippedHidden': 'Übersprungen, weil versteckt, verknüpft oder nicht lesbar: {names}',
  'submit.skippedKinds': 'Übersprungen, weil dieser Auftrag ihre Dateiart nicht nimmt: {names}',
  'submit.appendsToUnsent':
    'Nicht gesendet, weil es groß ist oder git es ignoriert: {names}. Die neuen Zeilen landen daneben. Damit sie angehängt werden, gib es als Eingabe an.',
  'submit.appendsOutside':
    'Außerhalb dieses Ordners: {names}. Was der Befehl dort anhängt, bleibt auf dem Rechner, der ihn ausführt.',
  'submit.startsWithVariable': 'Der Befehl beginnt mit der Variablen {name} statt mit einem Programm.',
  'submit.startWithEnv': 'Beginne ihn mit: env {name}=…',
  'submit.noArgumentLists':
    '{separator} ist die Schreibweise von GNU Parallel. Skein gibt es mit allem danach an einen einzigen Befehl weiter.',
  'submit.appendsUnreturned':
    'Was der Befehl an {names} anhängt, kommt nicht zurück, weil es nicht als Ergebnis genannt ist.',
  'submit.upstreamScattered':
    'Ein früherer Schritt hat den Inhalt von {path} auf mehrere Dateien verteilt; dieser Schritt bekäme nur einen Teil.',
  'submit.collectLines':
    'Gib jeder Aufgabe eine eigene Datei und sammle sie mit gather. Oder lege {path} vorher an, nenne die Datei als Eingabe jenes Schritts und hänge mit >> an.',
  'submit.upstreamBeside':
    'Ein früherer Schritt hat {path} neben der alten Datei gespeichert, an die dieser Schritt anhängen würde. Verschiebe die alte Datei oder lass die Schritte vorhandene Dateien ersetzen.',
  'submit.typeProgramPath':
    'Um dein eigenes Programm an Rechner zu senden, die Dateien bei Bedarf holen, gib seinen Pfad ein: {path}',
  'submit.leftOutWithoutView':
    'Der Befehl braucht womöglich Dateien, die nicht vorab gesendet werden. Diese Rechner können keine Dateien bei Bedarf holen und bleiben außen vor: {names}.',
  'submit.sendingFolder': 'Der Ordner {folder} wird gesendet (<t>{size}</t>).',
  'submit.itemsGoEverywhere':
    'Die Elemente sind groß oder zahlreich, und jeder Rechner bekommt alle. Braucht eine Aufgabe nur ihr eigenes, geht es schneller, wenn du den Ordner nicht als Projekt sendest.',
  'submit.itemsStayApart': 'Die Elemente sind groß oder zahlreich, daher bekommt jede Aufgabe nur ihr eigenes.',
  'submit.resultsStay':
    'Frühere Ergebnisse sind groß oder zahlreich und werden nicht gesendet: {names}. Was die Aufgaben davon brauchen, gehört unter --input.',
  'submit.unseenFiles':
    'Aufgaben bekommen nur die genannten Dateien und sehen diese nicht: {names}. Füge die benötigten den Dateien des Auftrags hinzu, oder sende den Ordner als Projekt.',
  'submit.unseenInWideFolder':
    'Aufgaben bekommen nur die genannten Dateien und sehen diese nicht: {names}. Füge die benötigten den Dateien des Auftrags hinzu.',
  'submit.databaseLacksLog':
    'Diese Datenbank ist in einem anderen Programm geöffnet, oder es ist abgestürzt; die Aufgaben sähen daher nicht ihren letzten Stand: {names}.',
  'submit.closeDatabase':
    'Schließe zuerst dieses Programm, oder schicke eine Kopie, die sqlite3 mit .backup erstellt hat. Öffne und schließe die Datenbank nach einem Absturz. Wenn der Auftrag sie nicht braucht, schließe sie aus.',
  'submit.databaseOpen':
    'Diese Datenbank ist in einem anderen Programm geöffnet, oder es ist abgestürzt; die Aufgaben sehen daher vielleicht nicht ihren letzten Stand: {names}. Öffne und schließe sie zuerst.',
};
