import { formatNameList } from '../../../../../shared/domain/format-name-list.ts';
import type { TaskItem } from '../../../../../shared/domain/task.ts';
import { toneMapFilters } from '../../../../../shared/domain/tone-mapping.ts';
import type { Text } from '../../../../../shared/language/message.ts';
import { msg } from '../../../../../shared/language/msg.ts';
import { placeholdersIn } from '../../../common/placeholders.ts';
import type { SelectedFile } from '../../../files/inputs/folder-walk.ts';

interface FileItem {
  readonly file: SelectedFile;
  readonly named?: TaskItem['named'];
}

/** Fills in `{tonemap}` for each file, if the command uses it. */
export async function withToneMapping<Item extends FileItem>(
  items: readonly Item[],
  argv: readonly string[],
): Promise<{ readonly items: readonly Item[]; readonly remarks: readonly Text[] }> {
  if (!placeholdersIn(argv).includes('tonemap')) return { items, remarks: [] };
  const { dynamicRangeOf } = await import('./dynamic-range.ts');
  const [filled, unknown] = [new Array<Item>(), new Array<string>()];
  for (const item of items) {
    const range = await dynamicRangeOf(item.file.absolute);
    // The sample file of a preview is empty.
    if (range === null && item.file.bytes > 0) unknown.push(item.file.path);
    filled.push({ ...item, named: { ...item.named, tonemap: toneMapFilters[range ?? 'sdr'] } });
  }
  const remarks = unknown.length === 0 ? [] : [msg('submit.unknownDynamicRange', { names: formatNameList(unknown) })];
  return { items: filled, remarks };
}
