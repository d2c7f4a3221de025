import type { AllowedSavedJob, SavedJobOption } from '../../../shared/contract/peers.ts';

const pictures = {
  command: "convert {file} -auto-orient -resize '{size}x{size}>' {stem}-small.webp",
  numbers: ['size'],
  words: [],
  starter: null,
};
const check = { command: "sh -c 'cd reels && md5sum -c sums.txt'", numbers: [], words: [], starter: 'sh' };

export const demoSavedChoices: readonly AllowedSavedJob[] = [
  { name: 'pictures', commands: [pictures], state: 'same' },
  { name: 'nightly check', commands: [check], state: 'changed' },
];

export const demoSavedOffers: readonly SavedJobOption[] = [
  { name: 'pictures', about: '', commands: [pictures], mark: 'a', refusal: null },
  {
    name: 'nightly check',
    about: '',
    commands: [{ ...check, command: "sh -c 'rm -r reels'" }],
    mark: 'b',
    refusal: null,
  },
  {
    name: 'everywhere',
    about: '',
    commands: [],
    mark: '',
    refusal: '“everywhere” cannot be allowed: whoever fills in “script” could have it run anything.',
  },
  {
    name: 'scans',
    about: '',
    mark: 'c',
    refusal: null,
    commands: [{ command: 'tesseract {file} {stem} -l {language}', numbers: [], words: ['language'], starter: null }],
  },
];
