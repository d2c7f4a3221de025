import type { TaskItem } from '../../../../../shared/domain/task.ts';
import type { Text } from '../../../../../shared/language/message.ts';
import { placeholdersIn } from '../../../common/placeholders.ts';
import type { SelectedFile } from '../../../files/inputs/folder-walk.ts';
import type { FilePlaceholder } from '../../../programs/planning.ts';

interface FileItem {
  readonly file: SelectedFile;
  readonly named?: TaskItem['named'];
}

/** Fills in those of the programs' placeholders that the command uses. */
export async function withFilePlaceholders<Item extends FileItem>(
  selected: readonly Item[],
  argv: readonly string[],
  placeholders: readonly FilePlaceholder[],
): Promise<{ readonly items: readonly Item[]; readonly remarks: readonly Text[] }> {
  let items = selected;
  const remarks: Text[] = [];
  for (const placeholder of placeholders.filter(({ name }) => placeholdersIn(argv).includes(name))) {
    const filled = await placeholder.fill(items.map(({ file }) => file));
    items = items.map((item, at) => ({ ...item, named: { ...item.named, [placeholder.name]: filled.values[at] } }));
    remarks.push(...filled.remarks);
  }
  return { items, remarks };
}
