/** Incremented on incompatible changes between client and node. */
export const contractVersion = 1;

/** The HTTP header in which a node reports `contractVersion` when a client connects. */
export const contractHeader = 'x-skein-contract';
