import type { Run } from '../../../../formats/ledger.ts';
import { isOutsideName, outsidePrefix } from '../../../../formats/view-changes.ts';
import { toLocalPath } from '../../../files/view/view-paths.ts';

/** Where a result is that was delivered outside its job's folder; null for any other result. */
export const outsidePathOf = ({ folder }: Run, name: string): string | null =>
  isOutsideName(name) ? toLocalPath(name.slice(outsidePrefix.length), [folder]) : null;
