import type { TaskItem } from '../../../../../shared/domain/task.ts';
import type { Text } from '../../../../../shared/language/message.ts';
import { placeholdersIn } from '../../../common/placeholders.ts';
import type { SelectedFile } from '../../../files/inputs/folder-walk.ts';
import type { FilePlaceholder } from '../../../programs/planning.ts';

interface FileItem {
  readonly file: SelectedFile;
  readonly named?: TaskItem['named'];
}

/**
 * Gives each per-file task its values for the placeholders that programs define and the command uses. Such a value
 * depends on the content of the task's file, so the submitter works it out while planning.
 */
export async function withFilePlaceholders<Item extends FileItem>(
  selected: readonly Item[],
  argv: readonly string[],
  placeholders: readonly FilePlaceholder[],
): Promise<{ readonly items: readonly Item[]; readonly remarks: readonly Text[] }> {
  let items = selected;
  const remarks: Text[] = [];
  for (const placeholder of placeholders.filter(({ name }) => placeholdersIn(argv).includes(name))) {
    const filled = await placeholder.fill(items.map(({ file }) => file));
    items = items.map((item, index) => ({
      ...item,
      named: { ...item.named, [placeholder.name]: filled.values[index] },
    }));
    remarks.push(...filled.remarks);
  }
  return { items, remarks };
}
