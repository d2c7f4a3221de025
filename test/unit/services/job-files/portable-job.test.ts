import { describe, expect, it } from 'vitest';
import { english } from '../../../../shared/language/message.ts';
import { portableJobFile } from '../../../../src-main/services/job-files/portable-job.ts';
import { parseJobFile } from '../../../../src-main/services/job-files/read-job.ts';

const read = async (text: string) =>
  (await parseJobFile({ text, folder: '/feb', replacesCwd: true })).steps.map(({ submission }) => submission);

describe('a job that is read for a chosen folder', () => {
  it.each([
    ['cwd: /other', '/feb'],
    ['cwd: C:\\Users\\anna', '/feb'],
    ['name: &folder /other\ncwd: *folder', '/feb'],
    ['cwd: sub', '/feb/sub'],
  ])('with %j runs in %s', async (line, cwd) => {
    expect(await read(`command: ls\n${line}`)).toMatchObject([{ cwd }]);
  });

  it('takes the paths within its old folder along, in every step', async () => {
    const text = `cwd: /other/
steps:
  one: { command: ls, each-file: /other/*.txt, input: [/other/a, /others/b], into: /other/out }
  two: { command: ls, cwd: /third }`;
    expect(await read(text)).toMatchObject([
      { cwd: '/feb', each: { globs: ['*.txt'] }, inputs: ['a', '/others/b'], outputFolder: '/feb/out' },
      { cwd: '/feb' },
    ]);
  });
});

describe('a portable job', () => {
  it('has no folder of this machine, and keeps its comments and its lines', () => {
    const kept = '# Mine\ncommand: ls\neach-line:\n  - /etc\n';
    const { text, warnings } = portableJobFile(`${kept}cwd: /other\ninto: /results\n`);
    expect(text).toBe(kept);
    expect(warnings.map((warning) => english(warning))).toEqual([expect.stringContaining('/results')]);
  });

  it('cannot need a file outside its folder', () => {
    expect(() => portableJobFile('command: ls\ncwd: /other\ninput: /logo.png')).toThrow('/logo.png is outside');
  });
});
