/**
 * JSONata treats a misspelt field or variable as absent, so an invariant would hold, or fail, for no reason. These
 * functions find the names that an expression reads, and check them against the data.
 */
import jsonata from 'jsonata';

export type Path = readonly string[];

export interface NamesRead {
  /** From the root. */
  readonly paths: Path[];
  /** The fields that it reads of values whose path is unknown, such as the argument of a function. */
  readonly looseFields: string[];
  /** Those that it does not define. They may be built-in functions. */
  readonly freeVariables: string[];
}

interface Node {
  readonly type?: string;
  readonly value?: unknown;
  readonly steps?: readonly Node[];
  readonly stages?: unknown;
  readonly group?: unknown;
  readonly procedure?: Node;
  readonly arguments?: readonly Node[];
  readonly lhs?: Node;
  /** The variables that `@` and `#` define. */
  readonly focus?: string;
  readonly index?: string;
}

export function namesIn(expression: string): NamesRead {
  const tree = jsonata(expression).ast();
  const nodes = nodesIn(tree);
  const defined = nodes.flatMap(({ type, value, lhs, focus, index, arguments: parameters = [] }) => [
    ...[focus, index, type === 'bind' && lhs!.value, type === 'index' && value],
    ...(type === 'lambda' ? parameters.map((parameter) => parameter.value) : []),
  ]);
  const valuesOf = (type: string): string[] =>
    nodes.flatMap((node) => (node.type === type ? [String(node.value)] : []));
  const found = { paths: [], looseFields: [] as string[] };
  collect(tree, [], found);
  return {
    paths: found.paths,
    // A string may be the name of a field in an object that the expression builds.
    looseFields: found.looseFields.filter((name) => !valuesOf('string').includes(name)),
    freeVariables: valuesOf('variable').filter((name) => !['', '$', ...defined].includes(name)),
  };
}

const nodesIn = (tree: unknown): Node[] =>
  typeof tree === 'object' && tree !== null ? [tree, ...Object.values(tree).flatMap(nodesIn)] : [];

type Found = Pick<NamesRead, 'paths' | 'looseFields'>;

/** `base` is the path of the context, if it has one. `isOptional`: the tree is the argument of `$exists`. */
function collect(tree: unknown, base: Path | undefined, found: Found, isOptional = false): void {
  if (typeof tree !== 'object' || tree === null) return;
  const { type, steps, group, procedure, arguments: given } = tree as Node;
  if (type === 'function' && procedure?.value === 'exists') collect(given![0], base, found, true);
  else if (type === 'path' && steps !== undefined) collect(group, collectSteps(steps, base, found, isOptional), found);
  else
    for (const [field, part] of Object.entries(tree)) {
      const hasOwnContext = type === 'transform' || ['predicate', 'stages', 'group', 'terms'].includes(field);
      collect(part, hasOwnContext ? undefined : base, found);
    }
}

/** Returns the path of the last step. */
function collectSteps(
  steps: readonly Node[],
  base: Path | undefined,
  found: Found,
  isOptional: boolean,
): Path | undefined {
  let current = base;
  for (const step of steps) {
    const name = String(step.value);
    if (step.type === 'name') {
      current = current && [...current, name];
      const isChecked = !isOptional || step !== steps.at(-1) || step.stages !== undefined;
      if (isChecked && current === undefined) found.looseFields.push(name);
      else if (isChecked) found.paths.push(current!);
    } else if (step.type === 'variable') current = name === '$' ? [] : name === '' ? current : undefined;
    else {
      collect(step, current, found);
      current = undefined;
      continue;
    }
    collect([step.stages, step.group], current, found);
    // With `@`, the context stays at the previous step.
    if (step.focus !== undefined) current = undefined;
  }
  return current;
}

const objectsIn = (values: readonly unknown[]) =>
  values.filter((value) => typeof value === 'object' && value !== null) as Readonly<Record<string, unknown>>[];

const present = (values: readonly unknown[]): unknown[] =>
  values.flat(Number.POSITIVE_INFINITY).filter((value) => value !== null && value !== undefined);

/** `$parse` reaches the fields of JSON in a text, such as a value of Redis. */
function parsed(value: unknown): unknown {
  try {
    return typeof value === 'string' ? JSON.parse(value) : value;
  } catch {
    return value;
  }
}

function describeMissing(subject: string, name: string, fields: Iterable<string>): string {
  const listed = [...new Set(fields)].slice(0, 20).join(', ') || 'none';
  return `${subject} has no field '${name}' (its fields: ${listed}); for an optional field, use $exists`;
}

/** Describes the first field that none of the values at its place has. An empty list has every field. */
export function missingField(root: object, { paths, looseFields, freeVariables }: NamesRead): string | undefined {
  const reached: unknown[][] = [];
  for (const path of paths) {
    let values: unknown[] = [root];
    for (const [at, name] of path.entries()) {
      const objects = objectsIn(values);
      if (values.length > 0 && !objects.some((object) => Object.hasOwn(object, name)))
        return describeMissing(path.slice(0, at).join('.'), name, objects.flatMap(Object.keys));
      values = present(objects.map((object) => object[name]));
    }
    reached.push(values);
  }
  if (looseFields.length === 0 || reached.some(({ length }) => length === 0)) return undefined;
  const fields = new Set<string>();
  const parses = freeVariables.includes('parse');
  const readable = (values: readonly unknown[]) => objectsIn(present(parses ? present(values).map(parsed) : values));
  for (let objects = readable(reached.flat()); objects.length > 0; objects = readable(objects.flatMap(Object.values)))
    for (const name of objects.flatMap(Object.keys)) fields.add(name);
  const name = looseFields.find((one) => !fields.has(one));
  return name && describeMissing('the data', name, fields);
}
