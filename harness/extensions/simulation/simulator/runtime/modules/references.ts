/** Walks a syntax tree, and finds the identifiers that refer to imports. */
import type { AnyNode, Identifier, Pattern } from 'acorn';

export interface Visitor {
  /** An import is read. In a shorthand property, the identifier is also the key. */
  reference(node: Identifier, isShorthand: boolean): void;
  node(node: AnyNode, isInFunction: boolean): void;
}

function forEachChild(node: AnyNode, visit: (child: AnyNode) => void): void {
  for (const value of Object.values(node)) {
    if (Array.isArray(value)) {
      for (const item of value) if (item !== null) visit(item);
    } else if (typeof value?.type === 'string') visit(value);
  }
}

/** The identifiers that a pattern declares or assigns. */
function targetsOf(pattern: Pattern | null | undefined): Identifier[] {
  switch (pattern?.type) {
    case 'Identifier':
      return [pattern];
    case 'ObjectPattern':
      return pattern.properties.flatMap((one) => targetsOf(one.type === 'Property' ? one.value : one));
    case 'ArrayPattern':
      return pattern.elements.flatMap(targetsOf);
    case 'RestElement':
      return targetsOf(pattern.argument);
    case 'AssignmentPattern':
      return targetsOf(pattern.left);
    default:
      return [];
  }
}

export function declaredBy(node: AnyNode | null | undefined): Identifier[] {
  if (node?.type === 'VariableDeclaration') return node.declarations.flatMap(({ id }) => targetsOf(id));
  return node?.type === 'FunctionDeclaration' || node?.type === 'ClassDeclaration' ? targetsOf(node.id) : [];
}

/** The `var` declarations of a function body. */
function hoistedIn(node: AnyNode, found: Identifier[] = []): Identifier[] {
  forEachChild(node, (child) => {
    if (child.type === 'VariableDeclaration' && child.kind === 'var') found.push(...declaredBy(child));
    else if (/(Statement|Case|Clause)$/.test(child.type)) hoistedIn(child, found);
  });
  return found;
}

/** The names in the scope that a node opens, in strict mode. */
function scopeOf(node: AnyNode): Identifier[] | undefined {
  switch (node.type) {
    case 'FunctionDeclaration':
    case 'FunctionExpression':
    case 'ArrowFunctionExpression':
      return [node.id, ...node.params].flatMap(targetsOf);
    case 'ClassExpression':
      return targetsOf(node.id);
    case 'BlockStatement':
      return node.body.flatMap(declaredBy);
    case 'StaticBlock':
      return hoistedIn(node, node.body.flatMap(declaredBy));
    case 'CatchClause':
      return targetsOf(node.param);
    case 'ForStatement':
      return declaredBy(node.init);
    case 'ForInStatement':
    case 'ForOfStatement':
      return declaredBy(node.left);
    default:
      return undefined;
  }
}

export function walk(root: AnyNode, imports: ReadonlySet<string>, visitor: Visitor): void {
  /** Assignments to an import stay as they are, so that they throw. */
  const assigned = new Set<AnyNode>();
  const without = (names: ReadonlySet<string>, declared: Identifier[] | undefined): ReadonlySet<string> =>
    declared?.some(({ name }) => names.has(name))
      ? new Set([...names].filter((name) => !declared.some((one) => one.name === name)))
      : names;

  function visit(node: AnyNode, outer: ReadonlySet<string>, isInFunction: boolean, isShorthand = false): void {
    visitor.node(node, isInFunction);
    const names = outer.size === 0 ? outer : without(outer, scopeOf(node));
    const inner = (child: AnyNode): void => visit(child, names, isInFunction);
    switch (node.type) {
      case 'Identifier':
        if (names.has(node.name) && !assigned.has(node)) visitor.reference(node, isShorthand);
        return;
      case 'ImportDeclaration':
      case 'ExportAllDeclaration':
      case 'ExportSpecifier':
      case 'MetaProperty':
      case 'BreakStatement':
      case 'ContinueStatement':
        return;
      case 'ExportNamedDeclaration':
        if (node.declaration) inner(node.declaration);
        return;
      case 'LabeledStatement':
        inner(node.body);
        return;
      case 'MemberExpression':
        inner(node.object);
        if (node.computed) inner(node.property);
        return;
      case 'Property':
      case 'PropertyDefinition':
      case 'MethodDefinition':
        if (node.computed) inner(node.key);
        if (node.value) visit(node.value, names, isInFunction, node.type === 'Property' && node.shorthand);
        return;
      case 'SwitchStatement': {
        inner(node.discriminant);
        const declared = node.cases.flatMap(({ consequent }) => consequent.flatMap(declaredBy));
        for (const one of node.cases) visit(one, without(names, declared), isInFunction);
        return;
      }
      case 'FunctionDeclaration':
      case 'FunctionExpression':
      case 'ArrowFunctionExpression':
        for (const parameter of node.params) visit(parameter, names, true);
        visit(node.body, names.size === 0 ? names : without(names, hoistedIn(node.body)), true);
        return;
      case 'UpdateExpression':
        assigned.add(node.argument);
        break;
      case 'AssignmentExpression':
      case 'ForInStatement':
      case 'ForOfStatement':
        for (const target of targetsOf(node.left as Pattern)) assigned.add(target);
        break;
    }
    forEachChild(node, inner);
  }
  visit(root, imports, false);
}
