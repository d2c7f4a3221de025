import { expect, it } from 'vitest';
import { RangeSet } from '../../../../src-main/adapters/view/server/range-set.ts';
import fc from '../../../seeded-check.ts';

const offset = fc.nat(45);

it('a range set agrees with a set of single offsets', async () => {
  await fc.assert(
    fc.property(fc.nat(40), fc.array(fc.tuple(offset, offset)), offset, offset, (size, removals, from, to) => {
      const ranges = new RangeSet(size);
      let offsets = Array.from({ length: size }, (_, at) => at);
      for (const [start, end] of removals) {
        ranges.remove(start, end);
        offsets = offsets.filter((at) => at < start || at >= end);
      }
      const within = ranges
        .within(from, to)
        .flatMap(({ start, end }) => Array.from({ length: end - start }, (_, at) => start + at));
      expect(within).toEqual(offsets.filter((at) => at >= from && at < to));
      expect(ranges.gapBefore(from)).toBe(from - 1 - (offsets.findLast((at) => at < from) ?? -1));
      expect(ranges.ranges).toHaveLength(offsets.filter((at) => !offsets.includes(at - 1)).length);
    }),
  );
});
