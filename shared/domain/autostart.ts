/** What came of making sure that a node starts at login. The command line finds it out, and the node tells the user. */
export type AutostartOutcome =
  | { readonly type: 'already-on' | 'turned-off' | 'temporary-home' }
  /** `needsLinger`: on Linux, the node could be made to run without a login. */
  | { readonly type: 'turned-on'; readonly needsLinger: boolean }
  /** A user has one entry, and it starts this other home. */
  | { readonly type: 'other-home'; readonly home: string }
  | { readonly type: 'failed'; readonly reason: string };
