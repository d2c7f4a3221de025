/**
 * A hint for connection errors. Since macOS 15 the user can deny an app access to the local network, which only shows
 * as “no route to host”.
 */
export const localNetworkHint =
  process.platform === 'darwin'
    ? ' On this Mac, allow it in System Settings, Privacy & Security, Local Network, too.'
    : '';
