/** A dictionary from texts of one language to texts of another. */
export type Dictionary = Readonly<Record<string, string>>;
