/** A dictionary from texts of one language to texts of another. */
export type Words = Readonly<Record<string, string>>;
