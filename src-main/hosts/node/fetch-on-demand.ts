/**
 * In the built node these take the place of Node's classes of the same names. Libraries ask of every call whether it is a form or
 * a response, and to name either class loads all of `fetch`: megabytes that a node needs only when it really meets one.
 */
function whenUsed<Name extends 'FormData' | 'Response'>(name: Name): (typeof globalThis)[Name] {
  const isOne = (value: { readonly [Symbol.toStringTag]?: unknown } | null | undefined): boolean =>
    value?.[Symbol.toStringTag] === name && value instanceof globalThis[name];
  // A bound function can be constructed, and has no prototype of its own that a proxy would have to answer with.
  return new Proxy(function () {}.bind(null), {
    construct: (_, given) => Reflect.construct(globalThis[name], given) as object,
    get: (_, key) => (key === Symbol.hasInstance ? isOne : (Reflect.get(globalThis[name], key) as unknown)),
  }) as unknown as (typeof globalThis)[Name];
}

export const FormData = whenUsed('FormData');
export const Response = whenUsed('Response');
