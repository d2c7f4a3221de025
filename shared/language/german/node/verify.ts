import type { verify as english } from '../../english/node/verify.ts';

export const verify: Record<keyof typeof english, string> = {
  'verify.truncated': 'die Datei ist abgeschnitten: Sie endet vor dem Ende ihres Inhalts',
  'verify.damaged': 'die Datei ist beschädigt oder abgeschnitten ({detail})',
  'verify.undecoded': 'die Datei ist beschädigt: {count} ihrer Pakete ließen sich nicht dekodieren',
  'verify.endsEarly': 'die Datei ist abgeschnitten: Sie endet nach {seconds} von {expected} Sekunden',
  'verify.resultShort': 'das Ergebnis hat nur {seconds} der {expected} Sekunden des Originals',
  'verify.pagesMissing': 'das Ergebnis hat nur {pages} der {expected} Seiten des Originals',
  'verify.resultIncomplete': 'das Ergebnis ist unvollständig oder nicht lesbar',
  'verify.noFile': 'im Ordner der Aufgabe fehlt die Datei {path}',
  'verify.noSound': 'Diese Datei hat keinen Ton und daher kein Ergebnis.',
  'verify.hdrPhoto': 'Dies ist ein HDR-Foto, und seine Kopie wirkt blasser. Behalte das Original.',
  'verify.noSpeech': 'Es wurde keine Sprache erkannt.',
  'verify.smallFlaw':
    'Ein Paket dieser Datei ist unvollständig. Spiele das Ergebnis ab, bevor du das Original löschst.',
  'verify.noProbe': 'Die Länge wurde nicht geprüft, weil dem ausführenden Rechner ffprobe fehlt.',
  'verify.olderMachines': 'Rechner mit einer älteren Version von Skein prüfen ihre Ergebnisse nicht.',
  'verify.unsupported': 'Skein kann die Ergebnisse dieses Befehls nicht prüfen.',
  'verify.supported':
    'Jede Aufgabe muss aus einer Datei ein benanntes Ergebnis machen, mit einem dieser Programme: {programs}.',
  'verify.earlierResults': 'Als Ergebnisse eines früheren Laufs ausgelassen: {names}.',
  'verify.nameOneFile': 'Um eines davon erneut umzuwandeln, wähle nur diese Datei.',
};
