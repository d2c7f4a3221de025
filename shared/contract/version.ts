/** Raised when a client and a node process no longer understand each other. */
export const contractVersion = 1;

/** The HTTP header in which a node reports `contractVersion` when a client connects. */
export const contractHeader = 'x-skein-contract';
