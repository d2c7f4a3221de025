import { describe, expect, it } from 'vitest';
import { manifestSchema } from '../../../../../src-main/formats/manifest.ts';
import {
  taskItemAt,
  packLines,
  selectFromLongList,
} from '../../../../../src-main/services/files/manifests/long-list.ts';

const parseLongList = (value: unknown) => manifestSchema.shape.long.safeParse(value).data ?? null;

describe('a long list of tasks', () => {
  it('gives each task its line, even an empty one or one containing a newline', () => {
    const lines = Array.from({ length: 1_000 }, (_, at) => (at % 7 === 0 ? '' : `line ${at}\nä`));
    const long = parseLongList(JSON.parse(JSON.stringify(packLines(lines))));
    if (long === null) throw new Error('it was not read');
    expect(lines.map((_, at) => taskItemAt({ items: [], long }, at)?.line)).toEqual(lines);
    for (const index of [-1, 1_000]) expect(taskItemAt({ items: [], long }, index)).toBeUndefined();
  });

  it('computes the numbers of a range without storing a list', () => {
    const long = { type: 'range', from: 5, step: 3, count: 1_000_000 } as const;
    expect(taskItemAt({ items: [], long }, 999_999)).toEqual({ index: 3_000_002, inputs: [] });
    expect(taskItemAt({ items: [], long }, 1_000_000)).toBeUndefined();
  });

  it('keeps the lines of the tasks that are selected from a selection', () => {
    const long = selectFromLongList(selectFromLongList(packLines(['a', 'b', 'c', 'd'])!, [1, 2, 3]), [0, 2]);
    expect([0, 1].map((at) => taskItemAt({ items: [], long }, at)?.line)).toEqual(['b', 'd']);
  });

  it('rejects more tasks than a job may have, and lines that contain the separator', () => {
    expect(parseLongList({ type: 'range', from: 1, step: 1, count: 1_000_001 })).toBeNull();
    expect(parseLongList({ type: 'lines', text: 7, count: 1 })).toBeNull();
    expect(packLines(['a', 'b\u007fc'])).toBeNull();
  });

  it('returns no element when its line count differs from the declared count', () => {
    const long = parseLongList({ type: 'lines', text: 'a\u007fb', count: 3 });
    if (long === null) throw new Error('it was not read');
    expect(taskItemAt({ items: [], long }, 1)).toBeUndefined();
  });
});
