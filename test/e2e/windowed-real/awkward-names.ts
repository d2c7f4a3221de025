import fc from '../../seeded-check.ts';

/** Whole names that a route, a path, a list of choices or a plain object could take for something else. */
const markers = ['.', '..', 'a/b', '50%', 'a?b#c', 'all', 'new', '%2B', '__proto__', 'constructor', ' padded '];
/** Together they fit into 60 characters, the limit for a machine. */
const fragments = ['a, b', '+', 'c  d', `"e'`, '/?f=%2F&#', '<b>g</b>', '{h}[*]$', 'Ёж', '写真', 'שלום', 'ملف', '🙂'];
const wideLetters = fc.constantFrom(...'MWmwШЖ');

/**
 * Names of one kind: `mixed` has every fragment in some order, `long` is as long as allowed and has nowhere to wrap, and
 * `markers` are `+` and two others. `refused` matches each character that this kind cannot have.
 */
function namesOfKind(charsMax: number, refused = /(?!)/g) {
  const allowed = markers.filter((name) => name.search(refused) < 0);
  return fc
    .record({
      mixed: fc
        .shuffledSubarray(fragments, { minLength: fragments.length })
        .map((parts) => `x${parts.join('').replace(refused, '')}`.slice(0, charsMax)),
      long: fc.string({ unit: wideLetters, minLength: charsMax, maxLength: charsMax }),
      markers: fc.shuffledSubarray(allowed, { minLength: 2, maxLength: 2 }).map((drawn) => ['+', ...drawn]),
    })
    .map((names) => ({ ...names, all: [names.mixed, names.long, ...names.markers] }));
}

const kinds = fc.record({
  swarm: namesOfKind(60),
  machine: namesOfKind(60),
  tag: namesOfKind(40, /[^\p{L}\p{N}._-]/gu),
  job: namesOfKind(120),
  savedJob: namesOfKind(60, /[^\p{L}\p{N} _.-]/gu),
  schedule: namesOfKind(120),
  key: namesOfKind(512),
  record: namesOfKind(100, /\//g),
  lock: namesOfKind(200),
  queue: namesOfKind(200),
  mailbox: namesOfKind(200),
  topic: namesOfKind(100),
  // A file system counts bytes, and the test adds an extension.
  file: namesOfKind(120, /\//g),
  folder: namesOfKind(120, /\//g),
  service: fc.stringMatching(/^w[mw._-]{62}$/),
});

/** Draws names of every kind from the seed. */
export async function drawNames() {
  const [names] = await fc.sample(kinds, { numRuns: 1 });
  if (names === undefined) throw new Error('no names were drawn');
  return names;
}
