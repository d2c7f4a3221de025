import { phrase } from '../../../shared/language/message.ts';
import { msg } from '../../../shared/language/msg.ts';

/**
 * A hint for connection errors. Since macOS 15 the user can deny an app access to the local network, which only shows
 * as “no route to host”.
 */
export const localNetworkHint = process.platform === 'darwin' ? phrase` ${msg('network.allowLocalNetworkOnMac')}` : '';
