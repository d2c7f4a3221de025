import { createRouterClient } from '@orpc/server';
import * as fc from 'fast-check';
import { describe, expect, it, vi } from 'vitest';
import * as z from 'zod/mini';
import { failureOf } from '../../../shared/contract/client.ts';
import { textSchema } from '../../../shared/contract/common-schemas.ts';
import { byteAmount } from '../../../shared/domain/byte-sizes.ts';
import { usageError } from '../../../shared/domain/failure.ts';
import { german } from '../../../shared/language/german/german.ts';
import { english, joined, render, storedText, type Text } from '../../../shared/language/message.ts';
import { msg, msgToStore } from '../../../shared/language/msg.ts';
import { currentWording } from '../../../shared/language/stored-text.ts';
import { TextMatcher } from '../../../shared/language/text-matcher.ts';
import { windowWording } from '../../../shared/language/window-wording.ts';
import { Caller } from '../../../src-main/api/caller.ts';
import { createRouter } from '../../../src-main/api/router.ts';
import { textField } from '../../../src-main/formats/fields.ts';
import { decodeMessage, encodeMessage, explained } from '../../../src-main/formats/request-type.ts';
import { withTexts } from '../../../src-main/formats/texts.ts';
import { fakeServices, type Fakes } from './fake-services.ts';

const larger = (path: string) =>
  msg('results.largerThanInput', { path, size: byteAmount(1_536), original: byteAmount(1_024) });
const inGerman = <Value>(value: Value) => render(value, windowWording('de', german));
const clientOf = (window: string | undefined, fakes: Fakes) =>
  createRouterClient(createRouter(fakeServices(fakes), { error: () => undefined }), {
    context: { caller: new Caller(), window },
  });

describe('the API', () => {
  async function shown(window: string | undefined, ...warnings: Text[]) {
    const client = clientOf(window, {
      tasks: { submit: async () => ({ job: 1, taskCount: 1, inputBytes: 0, warnings }) },
    });
    return (await client.tasks.submit({ argv: ['true'], cwd: '/' })).warnings;
  }

  it.each([
    [
      undefined,
      'a (1.5 KiB) is larger than its original (1.0 KiB).',
      'is on hold; to resume it: skein release 7',
      'x or y',
    ],
    ['en fr', 'a (1.5 KiB) is larger than its original (1.0 KiB).', 'is on hold', 'x or y'],
    [
      'de de-AT',
      'a (1,5 KiB) ist größer als das Original (1,0 KiB).',
      expect.not.stringMatching(/hold|skein/),
      'x oder y',
    ],
    ['de ???', expect.stringContaining('1,5 KiB'), expect.any(String), 'x oder y'],
  ])('renders for the window %s', async (window, ...texts) => {
    expect(await shown(window, larger('a'), msg('placement.held', { id: 7 }), joined(['x', 'y'], ' or '))).toEqual(
      texts,
    );
  });

  it('renders failures too', async () => {
    const client = clientOf('de', { tasks: { submit: () => Promise.reject(usageError(larger('a'), msg('term.no'))) } });
    expect(await client.tasks.submit({ argv: ['true'], cwd: '/' }).catch(failureOf)).toEqual({
      code: 'bad-input',
      message: inGerman(larger('a')),
      hint: 'nein',
    });
  });

  it('matches only stored texts against the catalog, not a user’s text that reads like a message', async () => {
    using translate = vi.spyOn(TextMatcher.prototype, 'translate');
    const text = english(larger('a'));
    expect(await shown('de', text, larger(text))).toEqual([text, expect.stringContaining(`${text} (1,5 KiB) ist`)]);
    expect(translate).not.toHaveBeenCalled();
    expect(await shown('de', storedText(text))).toEqual([inGerman(larger('a'))]);
  });
});

describe('between machines', () => {
  const type = explained(4_096, z.object({ name: z.string(), remarks: z.array(textField()) }));
  const document = { name: 'n', remarks: [larger('It failed. Try again: 1.5 s')] };
  const sent = JSON.parse(encodeMessage(type, document).toString());
  const receive = (value: unknown) => decodeMessage(type, Buffer.from(JSON.stringify(value)));

  it('a message arrives as a value, and as English text for older releases', () => {
    expect(receive(sent)).toEqual(document);
    expect(sent).toMatchObject(english(document));
  });

  it('the text of an older release is translated', () => {
    expect(inGerman(receive({ name: 'n', remarks: [english(larger('a'))], $messages: [] }))).toEqual({
      name: 'n',
      remarks: [inGerman(larger('a'))],
    });
  });

  it('no form changes the English text or breaks the translation', async () => {
    const { form } = fc.letrec((tie) => ({
      form: fc.oneof(
        { maxDepth: 2 },
        fc.jsonValue({ maxDepth: 1 }),
        fc.record({
          type: fc.constantFrom('catalog', 'list', 'amount', 'capitalized', 'stored'),
          id: fc.constantFrom('files.notAFolder', 'toString', 'term.no'),
          values: fc.record({ path: tie('form') }, { requiredKeys: [] }),
          parts: fc.array(tie('form'), { maxLength: 2 }),
          separator: fc.constant(''),
          of: tie('form'),
        }),
      ),
    }));
    await fc.assert(
      fc.property(form, (each) => {
        const received = type.schema.parse({ name: 'n', remarks: ['no'], $texts: { remarks: { 0: each } } });
        expect([english(received.remarks), inGerman(received.remarks)]).toEqual([['no'], ['nein']]);
      }),
      { seed: 1, numRuns: 100 },
    );
  });
});

it('a stored record gets messages only in the fields that are texts', () => {
  const schema = withTexts(z.object({ name: z.string(), runs: z.array(z.optional(textSchema.check(z.maxLength(9)))) }));
  expect(inGerman(schema.parse({ name: 'failed', runs: ['no'] }))).toEqual({ name: 'failed', runs: ['nein'] });
});

it.each(['waiting', 'no: failed. Try again once this machine has a session.'])(
  'a user’s reason stays “%s”',
  (reason) => {
    using translate = vi.spyOn(TextMatcher.prototype, 'translate');
    const texts = [
      msgToStore('stored.cancelledBy', { by: 'ann', because: `: ${reason}` }),
      msgToStore('stored.forcedBy', { by: 'ann', reason }),
    ];
    expect(english(texts.map(currentWording))).toEqual(texts);
    expect(inGerman(texts.map(currentWording))).toEqual([`abgebrochen von ann: ${reason}`, `von ann: ${reason}`]);
    expect(translate).not.toHaveBeenCalled();
  },
);
