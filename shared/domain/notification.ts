/** The user can switch each kind off. */
export const notificationKinds = ['jobs', 'requests', 'questions', 'arrivals', 'locks', 'plug'] as const;
export type NotificationKind = (typeof notificationKinds)[number];

/** Maximum lengths of a notification's texts, in characters. */
export const titleCharsMax = 120;
export const bodyCharsMax = 400;

export interface SystemNotification {
  /** Without a kind, it is always shown. */
  readonly kind?: NotificationKind;
  readonly title: string;
  readonly body: string;
  /** The route that a click opens, such as `#/tasks/3`; empty to keep the current one. */
  readonly route: string;
}
