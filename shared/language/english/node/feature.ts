/** Messages about features that need an update of other machines. */
export const feature = {
  'feature.needsUpdate': '{what} needs an update of Skein on {machines}.',
  'feature.updateOrRemove': 'Update Skein there, which keeps its data, or remove a machine that will not come back.',
  'feature.justUpdated': 'The swarm is still turning on the features of its new version.',
  'feature.tryAgain': 'Try again in a moment.',
  'feature.thisRequest': 'This',
  'feature.balancedJobInLog': 'Logging a job that its submitter assigns',
} as const;
