/** Validates a user's definition against a schema, and locates errors in the file or code that it came from. */
import { z } from 'zod';

export type Field = readonly PropertyKey[];

export interface Source {
  placeOf(field: Field): string;
  /** See `FieldPlaces.describeField`. Default: the field's path and place. */
  describeField?(field: Field): string;
  error(field: Field, what: string, options?: ErrorOptions): Error;
}

/** @throws the source's error for the first mismatch with `schema` */
export function parse<Schema extends z.ZodType>(source: Source, schema: Schema, content: unknown): z.output<Schema> {
  const parsed = schema.safeParse(content, { error: missingField });
  if (parsed.success) return parsed.data;
  const [first, ...others] = parsed.error.issues;
  // A misspelt name also leaves a required field missing.
  const parent = first!.message.startsWith(missing) ? first!.path.slice(0, -1).join() : undefined;
  const misspelt = others.find(({ code, path }) => code === 'unrecognized_keys' && path.join() === parent);
  const { path, message } = deepest(misspelt ?? first!);
  throw source.error(path, message);
}

const typeNames: Readonly<Record<string, string>> = {
  string: 'text',
  number: 'a number',
  boolean: 'true or false',
  array: 'a list',
  object: 'a mapping',
  record: 'a mapping',
};

const missing = 'this required field is missing';

const missingField: z.core.$ZodErrorMap = (issue) =>
  issue.code === 'invalid_type' && issue.input === undefined
    ? `${missing}; expected ${typeNames[issue.expected] ?? 'a value'}`
    : undefined;

/** A strict object schema whose error for an unknown field lists the known ones. */
export const fields = <Shape extends z.core.$ZodLooseShape>(shape: Shape) =>
  z.strictObject(shape, {
    error: ({ code }) =>
      code === 'unrecognized_keys' ? `unknown field; known: ${Object.keys(shape).join(', ')}` : undefined,
  });

interface FieldIssue {
  readonly path: readonly PropertyKey[];
  readonly message: string;
}

/** For a union, reports the alternative that matches best, which is the one whose error lies deepest. */
function deepest(issue: z.core.$ZodIssue): FieldIssue {
  if (issue.code === 'unrecognized_keys') return { path: [...issue.path, issue.keys[0]!], message: issue.message };
  if (issue.code !== 'invalid_union') return issue;
  const inner = issue.errors
    .flatMap((issues) => issues.slice(0, 1).map(deepest))
    .sort((a, b) => b.path.length - a.path.length)[0];
  return inner === undefined ? issue : { path: [...issue.path, ...inner.path], message: inner.message };
}
