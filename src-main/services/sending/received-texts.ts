import type { StoredTransfer } from '../../formats/job-records.ts';

/** A received text is stored nowhere else, unlike a received file. So it stays with the machine when that leaves its swarm. */
export const isReceivedText = ({ shown }: StoredTransfer): boolean => shown.incoming && shown.text !== null;
