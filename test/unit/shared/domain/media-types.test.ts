import { expect, it } from 'vitest';
import { isPicture, isVideo, safeMediaType } from '../../../../shared/domain/media-types.ts';

it('treats a file as safe to open only if its last extension is a non-executable type', () => {
  expect(['Photo.JPG', 'a.b/notes.txt'].map(safeMediaType)).toEqual(['image/jpeg', 'text/plain; charset=utf-8']);
  const unsafe = [
    'page.html',
    'drawing.svg',
    'photo.png.exe',
    'photo.png/run',
    'constructor',
    'x.constructor',
    '.png ',
  ];
  expect(unsafe.map(safeMediaType)).toEqual(unsafe.map(() => null));
  expect([isPicture('out/a.webp'), isPicture('a.svg')]).toEqual([true, false]);
  expect([isVideo('out/A.M4V'), isVideo('a.mp3')]).toEqual([true, false]);
});
