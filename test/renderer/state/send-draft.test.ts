import { expect, test } from 'vitest';
import type { SkeinClient } from '../../../shared/contract/client.ts';
import { chosenFromPath, pickedFiles } from '../../../src-renderer/state/chosen-files.ts';
import { SendDraft } from '../../../src-renderer/state/send-draft.svelte.ts';

const ben = { id: 'ben', wait: false };

const picked = (name: string, text: string, webkitRelativePath = '') =>
  pickedFiles([
    Object.defineProperty(new File([text], name, { lastModified: 1 }), 'webkitRelativePath', {
      value: webkitRelativePath,
    }),
  ]);

/** A form with a text and a file, and a node whose uploads last until `gate` is settled. */
function setUp() {
  const gate = Promise.withResolvers<void>();
  const sent: string[] = [];
  const uploaded: string[] = [];
  const forgotten: string[] = [];
  const client = {
    sending: {
      send: async ({ content }: { content: { type: string; text?: string } }) =>
        sent.push(content.text ?? content.type),
    },
    files: { forgetUpload: async ({ upload }: { upload: string }) => forgotten.push(upload) },
  } as unknown as SkeinClient;
  const upload = async ({ path }: { path: string }): Promise<void> => {
    uploaded.push(path);
    await gate.promise;
  };
  const draft = new SendDraft();
  draft.text = 'for ben';
  draft.add(picked('a.txt', 'one'));
  const form = () => [draft.text, ...draft.chosen.map(({ name }) => name)];
  return { draft, form, node: { client, upload }, gate, sent, uploaded, forgotten };
}

test('what is added during an upload stays in the form, and is not sent', async () => {
  const { draft, form, node, gate, sent, uploaded } = setUp();
  const sending = draft.send(node, ben);
  draft.text = 'for somebody else';
  draft.add(picked('b.txt', 'two'));
  gate.resolve();
  await sending;
  expect([uploaded, sent]).toEqual([['a.txt'], ['upload', 'for ben']]);
  expect(form()).toEqual(['for somebody else', 'b.txt']);
});

test('a cancelled upload sends nothing, and returns everything to the form', async () => {
  const { draft, form, node, gate, sent, forgotten } = setUp();
  const sending = draft.send(node, ben);
  draft.text = 'later';
  draft.uploads[0]?.files.giveUp();
  gate.resolve();
  await sending;
  expect([sent, forgotten.length, draft.uploads]).toEqual([[], 1, []]);
  expect(form()).toEqual(['for ben\nlater', 'a.txt']);
});

test('after a failure, only what was not sent returns to the form', async () => {
  const { draft, form, node, gate, sent } = setUp();
  draft.add([chosenFromPath('/home/ada/trip', true), ...picked('b.txt', 'two')], true);
  const sending = draft.send(node, ben);
  gate.reject(new Error('the disk is full'));
  await expect(sending).rejects.toThrow('the disk is full');
  expect([sent, form()]).toEqual([['files'], ['for ben', 'b.txt']]);
});

test('a second file of the same name is sent beside the first', async () => {
  const { draft, node, gate, uploaded } = setUp();
  draft.add(picked('a.txt', 'another'));
  gate.resolve();
  await draft.send(node, ben);
  expect(uploaded).toEqual(['a.txt', 'a (2).txt']);
});

test('a second file with the same name, size and date is sent too, but the same path only once', () => {
  const draft = new SendDraft();
  for (const text of ['one', 'two']) draft.add(picked('scan.txt', text));
  for (const place of ['/home/ada/a.txt', '/home/ada/a.txt']) draft.add([chosenFromPath(place)]);
  expect(draft.chosen.map(({ name }) => name)).toEqual(['scan.txt', 'scan (2).txt', 'a.txt']);
});

test('a git repository from a browser is refused before anything is uploaded', async () => {
  const { draft, form, node, uploaded } = setUp();
  draft.add(picked('HEAD', 'ref', 'code/library/.git/HEAD'));
  await expect(draft.send(node, ben)).rejects.toThrow('code holds a git repository');
  expect([uploaded, form()]).toEqual([[], ['for ben', 'a.txt', 'code']]);
});
