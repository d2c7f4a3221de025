import { describe, expect, it } from 'vitest';
import { parseProcessList } from '../../../../src-main/adapters/process/process-tree.ts';

describe('the process list of macOS', () => {
  it('is parsed into parents, groups and marks, without zombies', () => {
    const output = [
      '    1     0     1 Ss   /sbin/launchd',
      '  812   640   640 S+   vim my notes.txt TERM=xterm SKEIN_TREE=outer.1,lock-a.2. HOME=/Users/anna',
      '  813   812   640 Z+   (sh)',
      '',
    ].join('\n');
    expect(parseProcessList(output)).toMatchObject([
      { pid: 1, parent: 0, group: 1, marks: [] },
      { pid: 812, parent: 640, group: 640, marks: ['outer.1', 'lock-a.2.'] },
    ]);
  });
});
