import { expect, test } from 'vitest';
import { finePrint, labelOfFolder, whereAndHowLong } from '../../../src-renderer/views/tasks/task-question-words.ts';
import { demoTaskQuestion } from '../fake/demo-task-question.ts';

test.each([
  ['/home/ada/notes', '/home/ada', 'Allow all of “notes”'],
  ['/home/ad', '/home/ada', 'Allow all of “ad”'],
  ['/home/ada', '/home/ada', 'Allow the files directly in “ada”'],
  ['/', '/home/ada', 'Allow the files directly in “/”'],
  ['C:\\Users', 'C:\\Users\\ada', 'Allow the files directly in “Users”'],
  ['D:\\', 'C:\\Users\\ada', 'Allow all of “D:\\”'],
])('the button for %s says how much it allows', (folder, home, label) => {
  expect(labelOfFolder(folder, home)).toBe(label);
});

test.each([
  ['/home/ada/notes/a\\b', '~/notes'],
  ['/a', '/'],
  ['D:\\a', 'D:\\'],
  ['D:\\notes\\a', 'D:\\notes'],
])('%s is in %s', (path, folder) => {
  expect(whereAndHowLong({ ...demoTaskQuestion, path })).toBe(`In ${folder} · Remembered for jobs in ~/reels`);
});

test('a question about reading says that a yes also allows changes, except for a settings file', () => {
  const question = { ...demoTaskQuestion, isWide: false };
  expect(finePrint(question)).toBe('Jobs may also change what you allow.');
  expect(finePrint({ ...question, reason: 'setting', folder: null })).toBe('');
});
