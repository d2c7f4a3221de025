import { noSharingConditions, type SharingConditions } from '../../../../shared/domain/sharing-conditions.ts';

const mainsPattern = /^(on )?(mains|ac|ac power)$/i;
const nobodyHerePattern = /^nobody( is)? (here|there|at it)$/i;

/**
 * Parses `--when`: "always", or terms such as "on mains, nobody here, 22:00-07:00" in any order. Unrecognised parts are
 * passed on as hours, which the node validates.
 */
export function parseSharingTerms(text: string): SharingConditions {
  const parts = text.split(',').map((part) => part.trim());
  if (parts.length === 1 && parts[0]?.toLowerCase() === 'always') return noSharingConditions;
  const hours = parts.filter((part) => part !== '' && !mainsPattern.test(part) && !nobodyHerePattern.test(part));
  return {
    hours: hours.join(', '),
    onMains: parts.some((part) => mainsPattern.test(part)),
    nobodyHere: parts.some((part) => nobodyHerePattern.test(part)),
  };
}

export const formatSharingTerms = ({ hours, onMains, nobodyHere }: SharingConditions): string =>
  [...(onMains ? ['on mains'] : []), ...(nobodyHere ? ['nobody here'] : []), ...(hours === '' ? [] : [hours])].join(
    ', ',
  ) || 'always';
