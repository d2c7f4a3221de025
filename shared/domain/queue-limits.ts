/** The highest `limit` of `queues.show`, as many messages as the queues can hold. */
export const listedMessagesMax = 100_000;
