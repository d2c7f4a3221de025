import type { Text } from '../../shared/language/message.ts';
import { msg } from '../../shared/language/msg.ts';

/**
 * macOS refuses Documents, Downloads, Desktop and external disks with EPERM until the user allows them, whatever the file's
 * permissions are. Those give EACCES.
 */
export const privacyHint = (code: string | null | undefined, platform = process.platform): Text | undefined =>
  platform === 'darwin' && code === 'EPERM' ? msg('disk.allowInPrivacySettings') : undefined;
