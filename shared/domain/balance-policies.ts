/** Load-balancing policies for choosing one of several candidates. */
export const balancePolicies = ['two-random', 'least-loaded', 'round-robin', 'weighted', 'nearest'] as const;
export type BalancePolicy = (typeof balancePolicies)[number];
