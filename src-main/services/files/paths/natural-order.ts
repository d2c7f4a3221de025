import { compareText } from '../../../../shared/domain/ids.ts';

/** Sorts so that `page2` comes before `page10`. Unlike `Intl.Collator`, the order is the same in every locale. */
export function sortedNaturally(names: Iterable<string>): string[] {
  return Array.from(names, (name) => ({ name, key: name.replace(/\d+/g, numberKey) }))
    .sort((one, other) => compareText(one.key, other.key) || compareText(one.name, other.name))
    .map(({ name }) => name);
}

/** Prefixes a number with its length, so that numbers of any size sort correctly as text. */
function numberKey(digits: string): string {
  const number = digits.replace(/^0+/, '');
  return String(number.length).padStart(3, '0') + number;
}
