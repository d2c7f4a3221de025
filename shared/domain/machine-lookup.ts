interface Machine {
  readonly id: string;
  readonly name: string;
}

/** The shortest prefix or suffix accepted for an id; a shorter one may match another machine. */
const idPartMin = 6;

/**
 * Finds the machines that user input refers to: by exact id, then by name, then by name ignoring case. An exact id
 * wins, so that a machine cannot get another's work by naming itself after that id. A prefix or suffix of an id ranks
 * the same as a name.
 */
export function matchMachines<Found extends Machine>(machines: readonly Found[], text: string): readonly Found[] {
  const lowerCase = text.toLowerCase();
  const isPartOf = (id: string): boolean => text.length >= idPartMin && (id.startsWith(text) || id.endsWith(text));
  const matchers: readonly ((machine: Found) => boolean)[] = [
    ({ id }) => id === text,
    ({ id, name }) => name === text || isPartOf(id),
    ({ name }) => name.toLowerCase() === lowerCase,
  ];
  return matchers.map((fits) => machines.filter(fits)).find((found) => found.length > 0) ?? [];
}
