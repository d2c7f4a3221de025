import type { split as english } from '../../english/node/split.ts';

export const split: Record<keyof typeof english, string> = {
  'split.invalidSize': '„{text}“ ist keine Größe für Stücke.',
  'split.sizeExamples': 'Nimm 30s für Video und Ton, 20pages für PDFs, 10000lines für Text oder 100M für alle.',
  'split.wrongUnit': '{name} lässt sich nicht in dieser Einheit zerlegen.',
  'split.readAsText':
    '{name} wird wegen der Endung als Text gelesen und lässt sich nur nach Zeilen oder Größe zerlegen.',
  'split.renameStream': 'Falls es ein MPEG-Transportstrom ist, gib der Datei die Endung .mts.',
  'split.notWithEachResult': 'Der Schritt {step} zerlegt seine Dateien und verträgt sich daher nicht mit each-result.',
  'split.useGather': 'Nimm stattdessen gather.',
  'split.headerTooLong': 'Die Kopfzeile der Tabelle endet nicht.',
  'split.checkLineEnds': 'Prüfe ihre Anführungszeichen und speichere sie mit LF- oder CRLF-Zeilenenden.',
  'split.tooManyPieces': 'Eine Datei kann höchstens {max} Stücke haben.',
  'split.useLargerPieces': 'Nimm größere Stücke.',
  'split.notText': '{name} ist binär oder UTF-16-Text und lässt sich nicht an Zeilenenden zerlegen.',
  'split.joinFailed': 'Die Ergebnisse für {name} ließen sich nicht zusammenfügen: <t>{reason}</t>',
  'split.cannotJoin': 'Die Ergebnisse der Stücke sind Binärdateien einer Art, die sich nicht zusammenfügen lässt.',
  'split.firstRowIsData':
    'Die erste Zeile von {name} ({row}) sieht aus wie Daten, wird aber in jedem Stück als Kopfzeile wiederholt.',
  'split.sayNoHeader': 'Wenn sie Daten enthält, schreib no-header hinter die Größe der Stücke.',
  'split.headerRepeated': 'Die erste Zeile von {name} gilt als Kopfzeile und wird in jedem Stück wiederholt.',
  'split.headerKeptOnce': 'Jedes Teilergebnis begann mit dieser Zeile, daher steht sie einmal als Kopfzeile da: {line}',
  'split.noCutPoint':
    '{name} wird am Stück verarbeitet: Die Datei ist kurz oder lässt sich nirgends ohne Bildverlust schneiden.',
  'split.notScanned': 'Das Einreichen endete, bevor die Datei geteilt war. Reiche den Auftrag erneut ein.',
  'split.needsEncoding':
    'Das Video hat offene Bildgruppen oder verborgene Bilder. Es wird nur für einen FFmpeg-Befehl geteilt, der es neu kodiert, und nur wenn es H.264 oder HEVC ohne Halbbilder ist.',
  'split.openGroupsLater':
    'Das Video wurde geteilt, wie es seine ersten Sekunden erlaubten, hat aber später offene Bildgruppen oder verborgene Bilder.',
  'split.mayBeDamaged':
    'Beschädigte Dateien sind erlaubt, und die Ergebnisse ihrer Stücke ließen sich nicht zusammenfügen.',
  'split.inexactPiece': 'Ein Stück davon hätte andere Bilder oder eine andere Bildrate als die Datei.',
  'split.noOtherMachine': 'Kein anderer Rechner kann diesen Auftrag gerade ausführen.',
  'split.inBatches': 'Jede Aufgabe hat mehrere Dateien.',
  'split.enoughFiles': 'Es gibt genug Dateien, um alle Rechner auszulasten.',
  'split.resultNotJoined':
    'Skein teilt ein Video nur dann von selbst, wenn das Ergebnis ein Video ist, das kein späterer Schritt sofort übernimmt.',
  'split.usedWhole': '{name} wird am Stück auf einem Rechner verarbeitet: <t>{reason}</t>',
  'split.sourceGone':
    'Zum Zusammenfügen wird der Ton von {path} gebraucht, aber die Datei wurde verschoben oder geändert. Leg sie zurück.',
  'split.trackDropped':
    'Spur {index} ({codec}) passt nicht in diese Dateiart und fehlt. Eine .mkv-Datei kann sie aufnehmen.',
  'split.installTools': 'Um Dateien zu teilen, braucht dieser Rechner FFmpeg für Video und Ton und qpdf für PDFs.',
  'split.needsFiles': '--split braucht --each-file sowie --output oder --stdout.',
  'split.useSplitCommand': 'Wähle Dateien, und benenne ihre Ergebnisse.',
  'split.notJoinable': 'Stücke von {name} ließen sich nicht zusammenfügen.',
  'split.audioSeams': 'In Stücken hätte der Ton an jeder Naht eine Lücke.',
  'split.moreThanOneTrack': 'Weitere Spuren, Titelbilder oder Kapitel gingen in Stücken verloren.',
  'split.wholeFileOption': 'Die Option {option} braucht die ganze Datei.',
  'split.variableRate':
    'Die Bildrate schwankt, daher hätten Stücke andere Bilder oder Zeiten. FFmpegs -fps_mode passthrough -enc_time_base:v 1/90000 vermeidet das.',
  'split.interlaced': 'Es besteht aus Halbbildern, und zu deren Umwandlung werden die benachbarten Bilder gebraucht.',
  'split.notInMp4': 'In der MP4-Datei fehlen: {parts}. Behalte das Original, falls du sie brauchst.',
  'split.tracksUnknown':
    'Dem ausführenden Rechner fehlt ein funktionierendes ffprobe, daher können Spuren und Metadaten unbemerkt fehlen.',
  'split.lostVideo': 'weitere Videospur ({track})',
  'split.lostSound': 'Tonspur ({track})',
  'split.lostSubtitles': 'Untertitelspur ({track})',
  'split.lostAttachment': 'Anhang ({track})',
  'split.lostData': 'Datenspur ({track})',
  'split.lostStyling': 'Gestaltung der Untertitel ({track})',
  'split.lostFlags': 'Spurmarkierung {roles} ({track})',
  'split.pdfStructure':
    'Lesezeichen, Verweise zwischen Seiten, Formulare, Tags, Ebenen oder die Verschlüsselung gingen in Stücken verloren.',
  'split.pdfResultStructure':
    'Der Befehl hat Lesezeichen, Verweise, Formulare, Tags, Ebenen oder Verschlüsselung ergänzt, die beim Zusammenfügen verloren gingen.',
  'split.notCopied': 'FFmpeg kann diese Teile des Videos nicht kopieren: {lost}',
  'split.unlikePieces': 'Die Teilergebnisse passen nicht zusammen: Eines ist {one}, ein anderes {other}.',
  'split.wrongLength':
    'Ein Ergebnis ist {seconds} s statt {expected} s lang, daher wurden die Stücke nicht zusammengefügt.',
  'split.wrongFrames': 'Das zusammengefügte Video hat {frames} statt {expected} Bilder und wurde verworfen.',
  'split.wrongFramesInPiece': 'Das Ergebnis eines Stücks hat {frames} statt {expected} Bilder und wurde verworfen.',
  'split.wrongTimes':
    'Das zusammengefügte Video hat ab Sekunde {seconds} Bilder zu falschen Zeiten und wurde verworfen.',
  'split.runWhole': 'Führe den Befehl aus, ohne die Datei zu teilen.',
  'split.needsWholeInput': '{program} braucht seine ganze Eingabe auf einmal.',
  'split.runInOnePiece': 'Führe es aus, ohne die Eingabe zu teilen.',
  'split.noMatchFails':
    'Ein Stück ohne Treffer schlägt fehl. Um das zu erlauben, setze in einem Shell-Skript || true hinter die Suche.',
  'split.pieceDiscarded': 'ihre Datei wird im Ganzen verarbeitet',
};
