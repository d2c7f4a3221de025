import { encode } from 'uqr';

/** Each character shows two QR modules, indexed by whether the upper and the lower one are dark. */
const halfBlocks = [' ', '▄', '▀', '█'];

/** Renders a link as a QR code for the terminal. The link is case-insensitive, and upper case gives a smaller code. */
export function renderQrCode(link: string): readonly string[] {
  const { data } = encode(link.toUpperCase(), { border: 4, boostEcc: true });
  return data
    .filter((_, row) => row % 2 === 0)
    .map((upper, index) => {
      const lower = data[2 * index + 1];
      return upper.map((isDark, column) => halfBlocks[2 * Number(isDark) + Number(lower?.[column] === true)]).join('');
    });
}
