/**
 * JSONata treats a misspelt field as absent, so an invariant would hold, or fail, for no reason. These functions find the
 * fields that an expression reads, and check them against the data.
 */
import jsonata from 'jsonata';

export type Path = readonly string[];

interface Node {
  readonly type?: string;
  readonly value?: unknown;
  readonly steps?: readonly Node[];
  readonly stages?: unknown;
  readonly group?: unknown;
  readonly procedure?: Node;
}

/** The paths from the root that an expression reads, except below `$exists` and from variables. */
export const pathsIn = (expression: string): Path[] => pathsOf(jsonata(expression).ast(), []);

/** `base` is the path of the context. Undefined if that is not a plain path. */
function pathsOf(tree: unknown, base: Path | undefined): Path[] {
  if (typeof tree !== 'object' || tree === null) return [];
  const { type, steps, group, procedure } = tree as Node;
  if (type === 'transform' || (type === 'function' && procedure?.value === 'exists')) return [];
  if (type !== 'path' || steps === undefined)
    return Object.entries(tree).flatMap(([field, part]) =>
      // These apply to the node's own value.
      pathsOf(part, ['predicate', 'stages', 'group'].includes(field) ? undefined : base),
    );
  const found: Path[] = [];
  let current = base;
  for (const step of steps) {
    if (step.type === 'name') current = current && [...current, String(step.value)];
    else if (step.type === 'variable') current = step.value === '$' ? [] : step.value === '' ? current : undefined;
    else {
      found.push(...pathsOf(step, current));
      current = undefined;
      continue;
    }
    if (current !== undefined) found.push(current);
    found.push(...pathsOf([step.stages, step.group], current));
    // With `@`, the context stays at the previous step.
    if ('focus' in step) current = undefined;
  }
  return [...found, ...pathsOf(group, current)];
}

/** Describes the first field that none of the values at its place has. An empty list has every field. */
export function missingField(root: object, paths: readonly Path[]): string | undefined {
  for (const path of paths) {
    let values: readonly unknown[] = [root];
    for (const [at, name] of path.entries()) {
      const present = values.flat(Number.POSITIVE_INFINITY).filter((value) => value !== null && value !== undefined);
      const objects = present.filter((value) => typeof value === 'object') as Readonly<Record<string, unknown>>[];
      if (present.length === 0) break;
      if (!objects.some((object) => Object.hasOwn(object, name))) {
        const fields = [...new Set(objects.flatMap(Object.keys))].slice(0, 20).join(', ') || 'none';
        return `${path.slice(0, at).join('.')} has no field '${name}' (its fields: ${fields}); for an optional field, use $exists`;
      }
      values = objects.map((object) => object[name]);
    }
  }
  return undefined;
}
