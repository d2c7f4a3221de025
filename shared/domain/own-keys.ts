/** Whether Skein itself keeps something under this key of the key-value store: a saved job, a service, a topic or a barrier. */
export const isOwnKey = (key: string): boolean =>
  /^(skein\/(jobs|services|topics)\/|barrier\/.+\/(in\/|back\/\d+\/|open$))/.test(key);
