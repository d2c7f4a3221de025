import { formatNameList } from '../../../../shared/domain/format-name-list.ts';
import { msg } from '../../../../shared/language/msg.ts';
import type { FilePlaceholder } from '../planning.ts';

/** Display light relative to SDR white (203 nits), from a signal in `ld(0)`. ITU-R BT.2100, with the HLG gamma applied per channel. */
const toLinear = {
  hlg: '4.926*pow(if(lt(ld(0),0.5),ld(0)*ld(0)/3,(exp((ld(0)-0.55991073)/0.17883277)+0.28466892)/12),1.2)',
  pq: '49.26*pow(max(pow(ld(0),1/78.84375)-0.8359375,0)/(18.8515625-18.6875*pow(ld(0),1/78.84375)),6.277395)',
};

/** Light is kept up to half of white, and compressed above. FFmpeg's `tonemap` needs `zscale`, which many builds lack. */
function toneMap(linear: string): string {
  const curve = `'st(0,clipval/maxval);st(1,${linear});maxval*pow(if(lt(ld(1),0.5),ld(1),1-0.25/ld(1)),1/2.4)'`;
  return [
    'scale=in_color_matrix=bt2020,format=gbrp12',
    `lutrgb=r=${curve}:g=${curve}:b=${curve}`,
    'scale=out_color_matrix=bt2020:out_range=tv,format=yuv420p10',
    'colorspace=iall=bt2020:irange=tv:all=bt709:range=tv:format=yuv420p,sidedata=delete',
  ].join(',');
}

/** The values of `{tonemap}` by a video's transfer function: FFmpeg filters that turn it into standard dynamic range. */
const toneMapFilters = { sdr: 'null', hlg: toneMap(toLinear.hlg), pq: toneMap(toLinear.pq) } as const;

export const toneMapPlaceholder: FilePlaceholder = {
  name: 'tonemap',
  values: Object.values(toneMapFilters),
  async fill(files) {
    const { dynamicRangeOf } = await import('./dynamic-range.ts');
    const values = new Array<string>();
    const unknown = new Array<string>();
    for (const file of files) {
      const range = await dynamicRangeOf(file.absolute);
      // The sample file of a preview is empty.
      if (range === null && file.bytes > 0) unknown.push(file.path);
      values.push(toneMapFilters[range ?? 'sdr']);
    }
    const remarks = unknown.length === 0 ? [] : [msg('submit.unknownDynamicRange', { names: formatNameList(unknown) })];
    return { values, remarks };
  },
};
