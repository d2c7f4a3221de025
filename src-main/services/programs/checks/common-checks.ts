import { distinctTexts, joined, type Text } from '../../../../shared/language/message.ts';
import { msg } from '../../../../shared/language/msg.ts';
import { reject, type Conversion } from '../conversion.ts';
import { isTruncated } from './truncation.ts';

/** The length of a remark is limited. */
export const partsPerRemark = 6;

/** The source is damaged if a line of a program's log matches. */
export function checkLog({ damaged }: Conversion, log: string, damage: RegExp): void {
  const detail = damage.exec(log)?.[0];
  if (detail !== undefined) damaged(msg('verify.damaged', { detail: detail.trim().slice(0, 120) }));
}

export async function checkSourceEnd({ source, locate, damaged }: Conversion): Promise<void> {
  if (await isTruncated(await locate(source))) damaged(msg('verify.truncated'));
}

export async function requireWholeResult({ result, locate }: Conversion): Promise<void> {
  if (await isTruncated(await locate(result))) reject(msg('verify.resultIncomplete'));
}

export function nameLosses({ remark }: Conversion, lost: readonly Text[]): void {
  for (const parts of Map.groupBy(distinctTexts(lost), (_, at) => Math.floor(at / partsPerRemark)).values())
    remark(msg('verify.leftOut', { parts: joined(parts, ', ') }));
}
