import type { split as english } from '../../english/node/split.ts';

export const split: Record<keyof typeof english, string> = {
  'split.invalidSize': '„{text}“ ist keine Größe für Stücke.',
  'split.sizeExamples': 'Nimm 30s für Video und Ton, 20pages für PDFs, 10000lines für Text oder 100M für alle.',
  'split.wrongUnit': '{name} lässt sich nicht in dieser Einheit zerlegen.',
  'split.headerTooLong': 'Die Kopfzeile der Tabelle endet nicht.',
  'split.checkLineEnds': 'Prüfe ihre Anführungszeichen und speichere sie mit LF- oder CRLF-Zeilenenden.',
  'split.tooManyPieces': 'Eine Datei kann höchstens {max} Stücke haben.',
  'split.useLargerPieces': 'Nimm größere Stücke.',
  'split.notText': '{name} ist binär oder UTF-16-Text und lässt sich nicht an Zeilenenden zerlegen.',
  'split.cannotJoin': 'Die Ergebnisse der Stücke sind Binärdateien einer Art, die sich nicht zusammenfügen lässt.',
  'split.supportedFormats': 'Skein zerlegt und verbindet Video, Ton, PDF, CSV und UTF-8-Text.',
  'split.headerRepeated':
    'Die erste Zeile von {name} steht in jedem Stück. Enthält sie Daten, nimm skein split --no-header.',
  'split.headerKeptOnce': 'Jedes Teilergebnis begann mit dieser Zeile, daher steht sie einmal als Kopfzeile da: {line}',
  'split.noCutPoint':
    '{name} wird am Stück verarbeitet: Die Datei ist kurz oder lässt sich nirgends ohne Bildverlust schneiden.',
  'split.usedWhole': '{name} wird am Stück auf einem Rechner verarbeitet: <t>{reason}</t>',
  'split.sourceGone':
    'Zum Zusammenfügen wird der Ton von {path} gebraucht, aber die Datei wurde verschoben oder geändert. Leg sie zurück.',
  'split.trackDropped':
    'Spur {index} ({codec}) passt nicht in diese Dateiart und fehlt. Eine .mkv-Datei kann sie aufnehmen.',
  'split.installTools': 'Zum Zerlegen braucht dieser Rechner FFmpeg für Video und Ton und qpdf für PDFs.',
  'split.needsFiles': '--split braucht --each-file sowie --output oder --stdout.',
  'split.useSplitCommand': 'Für eine einzelne Datei: skein help split',
};
