import { expect, test } from 'vitest';
import { messages } from '../../../shared/language/english/messages.ts';
import { nodeMessages } from '../../../shared/language/english/node/messages.ts';
import { german } from '../../../shared/language/german/german.ts';
import { termsOfArt } from './terms-of-art.ts';

/** The catalogs without details. This also covers the dialogs and states that no demo screen shows. */
const everyday =
  /^(app|settings|send|firstRun|newJob|recipes|change|lock)\.|^election\.(?!ballot)|^log\.(onlyVoter|highestRank|wonTie|noHigherRank|higherRank|previousCoordinator)/;

test.each([
  ['en', { ...messages, ...nodeMessages }],
  ['de', { ...german.messages, ...german.nodeMessages }],
] as const)('everyday messages use no term of art (%s)', (language, catalog) => {
  const found = Object.entries(catalog).filter(
    ([id, text]) => everyday.test(id) && termsOfArt[language].test(text.replaceAll(/\{\w+[,}]/g, '')),
  );
  expect(found).toEqual([]);
});
