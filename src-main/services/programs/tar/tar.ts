import { stat } from 'node:fs/promises';
import { msg } from '../../../../shared/language/msg.ts';
import { toFsPath } from '../../../os/fs-path.ts';
import { reject, type Conversion } from '../conversion.ts';
import type { Program } from '../program.ts';

export const tarProgram: Program = { name: 'tar', verify: verifyArchive };

/** Listing a compressed archive unpacks all of it. */
async function verifyArchive({ source, result, run, probe, locate }: Conversion): Promise<void> {
  const { size } = await stat(toFsPath(await locate(source)));
  // GNU tar reads \n in a name as a line break. Other tars do not, and lack the option.
  const unquotes = source.includes('\\') && (await probe(['tar', '--version']))?.stdout.includes('GNU tar') === true;
  // The option must precede the names, but options without a dash must come first.
  await run(unquotes ? (argv) => argv.toSpliced(argv[1]?.startsWith('-') ? 1 : -1, 0, '--no-unquote') : undefined);
  await locate(result);
  const listing = await probe(['tar', '-tvf', result]);
  if (listing?.exitCode !== 0 || !listing.stdout.includes(` ${size} `)) reject(msg('verify.resultIncomplete'));
}
