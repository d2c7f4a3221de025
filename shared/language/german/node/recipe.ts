import type { recipe as english } from '../../english/node/recipe.ts';

export const recipe: Record<keyof typeof english, string> = {
  'recipe.runsAScriptOnEvery':
    'Führt ein Skript auf jedem Rechner aus, auch auf denen, die weg sind, sobald sie zurück sind',
  'recipe.itsFile': 'Seine Datei',
  'recipe.makesSmallerCopiesOfPictures': 'Macht kleinere Kopien von Bildern',
  'recipe.whichPicturesByAPattern': 'Welche Bilder, als Muster',
  'recipe.pixelsOfTheLongerSide': 'Pixel der längeren Seite',
  'recipe.webpJpgPngOrAvif': 'webp, jpg, png oder avif',
  'recipe.sortsLargeListsPieceBy':
    'Sortiert große Listen Stück für Stück auf allen Rechnern und fügt sie zu einer zusammen',
  'recipe.whichListsByAPattern': 'Welche Listen, als Muster',
  'recipe.theFileWithAllOf': 'Die Datei mit allen',
  'recipe.runsATestSuiteIn': 'Führt Tests in Teilen aus, jeden auf einem Rechner, der frei ist',
  'recipe.howManyParts': 'Wie viele Teile',
  'recipe.orJestOrPlaywrightTest': 'Oder jest, oder playwright test',
  'recipe.readsTheTextInScans': 'Liest den Text in Scans und schreibt alles in eine Datei',
  'recipe.whichScansByAPattern': 'Welche Scans, als Muster',
  'recipe.asTesseractCallsItEng': 'Wie Tesseract es nennt: eng, deu, fra, eng+deu',
  'recipe.makesVideosThatEveryPlayer': 'Macht Videos, die jeder Player und Browser zeigt',
  'recipe.whichVideosByAPattern': 'Welche Videos, als Muster',
  'recipe.linesOfThePicture': 'Zeilen des Bildes',
  'recipe.fromLargeFilesToSmall': 'Von 18 (große Dateien) bis 28 (kleine)',
};
