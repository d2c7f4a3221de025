/** The XYZ values of red, green and blue under D50, by the number of the primaries in ITU-T H.273: sRGB, BT.2020 and Display P3. */
const colorants = {
  1: [0.43607, 0.22249, 0.01392, 0.38515, 0.71687, 0.09708, 0.14307, 0.06061, 0.7141],
  9: [0.67348, 0.27904, -0.00194, 0.16566, 0.67534, 0.02998, 0.12505, 0.04561, 0.79684],
  12: [0.51512, 0.2412, -0.00105, 0.29198, 0.69225, 0.04189, 0.1571, 0.06657, 0.78407],
} as const;
const names = { 1: 'sRGB', 9: 'BT.2020', 12: 'DisplayP3' } as const;
const d50 = [0.9642, 1, 0.82491];
const srgbCurve = [2.4, 1 / 1.055, 0.055 / 1.055, 1 / 12.92, 0.04045];

const fixedPoint = (values: readonly number[]): number[] => values.map((value) => Math.round(value * 65_536));

/** Numbers take four bytes. */
const pack = (...fields: readonly (string | number | Buffer)[]): Buffer =>
  Buffer.concat(
    fields.map((field) =>
      typeof field === 'number' ? Buffer.from([24, 16, 8, 0].map((bits) => field >> bits)) : Buffer.from(field),
    ),
  );

const textTag = (text: string): Buffer =>
  pack(
    'mluc',
    0,
    1,
    12,
    'enUS',
    2 * text.length,
    28,
    Buffer.from(text, 'utf16le').swap16(),
    '\0\0'.repeat(text.length % 2),
  );

/** An ICC profile with these primaries and the sRGB curve. ImageMagick has none built in. */
export function iccProfile(primaries: keyof typeof colorants): Buffer {
  const tags: (readonly [string, Buffer])[] = [
    ['desc', textTag(names[primaries])],
    ['cprt', textTag('CC0')],
    ['wtpt', pack('XYZ ', 0, ...fixedPoint(d50))],
    ...['r', 'g', 'b'].flatMap((channel, at): [string, Buffer][] => [
      [`${channel}XYZ`, pack('XYZ ', 0, ...fixedPoint(colorants[primaries].slice(3 * at, 3 * at + 3)))],
      [`${channel}TRC`, pack('para', 0, 3 << 16, ...fixedPoint(srgbCurve))],
    ]),
  ];
  let size = 132 + 12 * tags.length;
  const table = tags.map(([name, { length }]) => pack(name, (size += length) - length, length));
  const version = 4 << 24;
  const date = [(2_025 << 16) + 1, 1 << 16, 0];
  const header = pack(
    size,
    0,
    version,
    ...['mntr', 'RGB ', 'XYZ '],
    ...date,
    'acsp',
    Buffer.alloc(28),
    ...fixedPoint(d50),
    Buffer.alloc(48),
  );
  return pack(header, tags.length, ...table, ...tags.map(([, bytes]) => bytes));
}
