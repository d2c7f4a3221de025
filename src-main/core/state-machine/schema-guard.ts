import { isObject } from '../../../shared/domain/json.ts';
import type { StoredSchema, StoredType } from './schema.ts';

type Guard = (value: unknown) => boolean;

const isText: Guard = (value) => typeof value === 'string';

/** Returns a type guard for values of the schema. It copies nothing, because a snapshot may have a million values. */
export const guardOf = <Value>({ form }: StoredSchema<Value>) => compile(form) as (value: unknown) => value is Value;

function compile(form: StoredType): Guard {
  switch (form.type) {
    case 'text':
      return isText;
    case 'count':
      return (value) => Number.isSafeInteger(value) && Number(value) >= 0;
    case 'number':
      return Number.isFinite;
    case 'flag':
      return (value) => typeof value === 'boolean';
    case 'word':
      return (value) => form.words.some((word) => word === value);
    case 'text-record':
      return (value) => isObject(value) && Object.values(value).every(isText);
    case 'optional':
    case 'nullable': {
      const absent = form.type === 'optional' ? undefined : null;
      const is = compile(form.of);
      return (value) => value === absent || is(value);
    }
    case 'list':
    case 'boxed-list': {
      const is = compile(form.of);
      return (value) => Array.isArray(value) && value.every(is);
    }
    case 'tuple': {
      const guards = form.of.map(compile);
      return (value) =>
        Array.isArray(value) && value.length <= guards.length && guards.every((is, at) => is(value[at]));
    }
    case 'any-of': {
      const guards = form.of.map(compile);
      return (value) => guards.some((is) => is(value));
    }
    case 'object':
    case 'record': {
      const fields = Object.entries<StoredSchema<unknown>>(form.fields).map(([name, field]) => ({
        name,
        is: compile(field.form),
      }));
      return (value) =>
        isObject(value) && fields.every(({ name, is }) => is(Object.hasOwn(value, name) ? value[name] : undefined));
    }
    case 'variants': {
      const guards = new Map<unknown, Guard>(
        Object.entries(form.variants).map(([name, [, , fields]]) => [name, compile({ type: 'object', fields })]),
      );
      return (value) => isObject(value) && guards.get(value[form.tag])?.(value) === true;
    }
  }
}
