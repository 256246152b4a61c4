/**
 * Evaluates the most common JSONata directly. The library awaits every node of an expression, which took an eighth of a
 * run's CPU time. This follows `evaluate` in jsonata.js 2.3.0, and leaves sequences and all errors to the library.
 */

/** @throws if the library must evaluate this context. There has been no effect. */
export type DirectProgram = (context: object) => unknown;
type PureFunctions = Readonly<Record<string, (first: unknown, second: unknown) => unknown>>;

/** The members depend on the type. */
export interface SyntaxNode {
  readonly type: string;
  readonly value: unknown;
  readonly steps: readonly SyntaxNode[];
  readonly stages?: readonly { readonly type: string; readonly expr: SyntaxNode }[];
  /** For an object, its keys and values. */
  readonly lhs: SyntaxNode & readonly (readonly [SyntaxNode, SyntaxNode])[];
  readonly rhs: SyntaxNode;
  readonly expressions: readonly SyntaxNode[];
  readonly condition: SyntaxNode;
  readonly then: SyntaxNode;
  readonly else?: SyntaxNode;
  readonly procedure: SyntaxNode;
  readonly arguments: readonly SyntaxNode[];
}

let holders = 0;

/**
 * Turns off direct evaluation until it is disposed. In a simulation, the number of promises in an evaluation orders
 * simultaneous requests, and a stored run must replay in the same order.
 */
export function evaluateWithLibrary(): Disposable {
  holders++;
  return { [Symbol.dispose]: () => void holders-- };
}

export const mayEvaluateDirectly = (): boolean => holders === 0;

/** Any other member modifies its node, as a predicate or a grouping does. */
const plainMembers = new Set(
  'type value position steps stages lhs rhs expressions condition then else procedure arguments'.split(' '),
);

const isPlain = (node: SyntaxNode): boolean =>
  Object.entries(node).every(([member, value]) => value === undefined || plainMembers.has(member));

/** Created once, since a stack trace costs more than an evaluation. */
const needsLibrary = new Error('the expression needs JSONata');

function unsupported(): never {
  throw needsLibrary;
}

/** Like the library, `functions` get no call if their first argument is missing. */
export function directProgram(node: SyntaxNode, functions: PureFunctions): DirectProgram {
  const compile = (child: SyntaxNode): DirectProgram => directProgram(child, functions);
  if (!isPlain(node)) return unsupported;
  switch (node.type) {
    case 'string':
    case 'number':
    case 'value':
      return () => node.value;
    case 'path':
      return pathOf(node.steps);
    case 'block':
      return node.expressions.length === 1 ? compile(node.expressions[0]!) : unsupported;
    case 'binary':
      return binaryOf(node.value, compile(node.lhs), compile(node.rhs));
    case 'unary':
      return node.value === '{' ? objectOf(node.lhs, compile) : unsupported;
    case 'function':
      return callOf(node.procedure, node.arguments.map(compile), functions);
    case 'condition': {
      const condition = compile(node.condition);
      const ifTrue = compile(node.then);
      const ifFalse = node.else && compile(node.else);
      return (context) => (isTrue(condition(context)) ? ifTrue(context) : ifFalse?.(context));
    }
    default:
      return unsupported;
  }
}

function isTrue(value: unknown): boolean {
  if (value === undefined || value === null) return false;
  if (typeof value === 'boolean' || typeof value === 'string' || Number.isFinite(value)) return Boolean(value);
  return unsupported();
}

const isObject = (value: unknown): value is Record<string, unknown> => typeof value === 'object' && value !== null;

function pathOf(steps: readonly SyntaxNode[]): DirectProgram {
  const selectors = steps.map(selectorOf);
  return (context) => {
    let value: unknown = context;
    for (const select of selectors) {
      value = Array.isArray(value) ? unsupported() : select(value);
      if (value instanceof Promise) unsupported();
    }
    // An earlier result of the library can be a sequence, which it would unwrap.
    return Array.isArray(value) && 'sequence' in value ? unsupported() : value;
  };
}

function selectorOf(step: SyntaxNode, at: number): (parent: unknown) => unknown {
  const { type, value: name, stages = [] } = step;
  if (!isPlain(step) || typeof name !== 'string') return unsupported;
  if (type === 'variable' && name === '$' && at === 0 && stages.length === 0) return (root) => root;
  if (type !== 'name' || stages.length > 1) return unsupported;
  const fieldOf = (parent: unknown): unknown =>
    isObject(parent) && Object.hasOwn(parent, name) ? parent[name] : undefined;
  const [stage] = stages;
  if (stage === undefined) return fieldOf;
  const index = stage.type === 'filter' && stage.expr.type === 'number' ? stage.expr.value : undefined;
  if (typeof index !== 'number') return unsupported;
  return (parent) => {
    const list = fieldOf(parent);
    const item: unknown = (Array.isArray(list) ? list : [list]).at(Math.floor(index));
    return Array.isArray(item) ? unsupported() : item;
  };
}

function areEqual(left: unknown, right: unknown): boolean {
  return isObject(left) && isObject(right) ? unsupported() : left === right;
}

const numberIn = (value: unknown): number => (typeof value === 'number' ? value : unsupported());
const stringIn = (value: unknown): string => (typeof value === 'string' ? value : unsupported());

const operators: PureFunctions = {
  '=': (left, right) => left !== undefined && right !== undefined && areEqual(left, right),
  '!=': (left, right) => left !== undefined && right !== undefined && !areEqual(left, right),
  '<': (left, right) => numberIn(left) < numberIn(right),
  '<=': (left, right) => numberIn(left) <= numberIn(right),
  '>': (left, right) => numberIn(left) > numberIn(right),
  '>=': (left, right) => numberIn(left) >= numberIn(right),
  '&': (left, right) => stringIn(left) + stringIn(right),
};

function binaryOf(operator: unknown, left: DirectProgram, right: DirectProgram): DirectProgram {
  if (operator === 'and') return (context) => isTrue(left(context)) && isTrue(right(context));
  if (operator === 'or') return (context) => isTrue(left(context)) || isTrue(right(context));
  const apply = operators[String(operator)];
  return apply === undefined ? unsupported : (context) => apply(left(context), right(context));
}

function objectOf(pairs: SyntaxNode['lhs'], compile: (node: SyntaxNode) => DirectProgram): DirectProgram {
  const fields = pairs.map(([key, value]) => ({ name: String(key.value), evaluate: compile(value) }));
  const hasPlainKeys = pairs.every(([key]) => key.type === 'string' && isPlain(key));
  const isValid = new Set(fields.map(({ name }) => name)).size === fields.length;
  if (!hasPlainKeys || !isValid || fields.some(({ name }) => name.startsWith('_jsonata_'))) return unsupported;
  return (context) => {
    const result: Record<string, unknown> = Object.create(null);
    for (const { name, evaluate } of fields) {
      const value = evaluate(context);
      if (value !== undefined) result[name] = value;
    }
    return result;
  };
}

const builtInFunctions: Readonly<Record<string, (value: unknown) => unknown>> = {
  exists: (value) => value !== undefined,
  boolean: (value) => (value === undefined ? undefined : isTrue(value)),
  not: (value) => (value === undefined ? undefined : !isTrue(value)),
  number: (value) => (typeof value === 'string' && /^\d{1,20}$/.test(value) ? Number(value) : numberIn(value)),
};

function callOf(procedure: SyntaxNode, args: readonly DirectProgram[], functions: PureFunctions): DirectProgram {
  const name = procedure.type === 'variable' && isPlain(procedure) ? String(procedure.value) : '';
  const [first, second] = args;
  if (first === undefined || args.length > 2) return unsupported;
  if (Object.hasOwn(functions, name))
    return (context) => {
      const given = first(context);
      const more = second?.(context);
      return given === undefined ? undefined : functions[name]!(given, more);
    };
  if (!Object.hasOwn(builtInFunctions, name) || second !== undefined) return unsupported;
  return (context) => builtInFunctions[name]!(first(context));
}
