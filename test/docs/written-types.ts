/** Prints types as the source writes them, using only names that a user of the package can look up. */
import type { IndexedAccessTypeNode, Node, ParameterDeclaration, SignatureDeclaration } from 'typescript/unstable/ast';
import {
  isArrayTypeNode,
  isClassDeclaration,
  isFunctionDeclaration,
  isIdentifier,
  isIndexedAccessTypeNode,
  isInterfaceDeclaration,
  isIntersectionTypeNode,
  isMappedTypeNode,
  isMethodDeclaration,
  isMethodSignatureDeclaration,
  isPropertyDeclaration,
  isPropertySignatureDeclaration,
  isTypeAliasDeclaration,
  isTypeReferenceNode,
} from 'typescript/unstable/ast/is';
import {
  NodeBuilderFlags,
  type Project,
  SymbolFlags,
  type Type,
  type Symbol as TypeSymbol,
} from 'typescript/unstable/sync';

/** Type arguments by parameter name. */
type Arguments = ReadonlyMap<string, string>;

/**
 * Names of exports are kept. Users cannot import the others, so aliases and interfaces are expanded, and classes are
 * replaced by what they extend or implement.
 */
export class WrittenTypes {
  /** The exports that were named so far. */
  readonly mentioned = new Set<string>();
  private readonly project: Project;
  private readonly exports: ReadonlyMap<number, string>;

  /** `exports`: their names, by the ids of their symbols. */
  constructor(project: Project, exports: ReadonlyMap<number, string>) {
    this.project = project;
    this.exports = exports;
  }

  text(node: Node, given: Arguments = new Map()): string {
    const source = node.getSourceFile().text;
    let text = '';
    let at = node.getStart();
    const visit = (child: Node): undefined => {
      const replacement = this.replacement(child, given);
      if (replacement === undefined) return child.forEachChild(visit);
      text += source.slice(at, child.getStart()) + replacement;
      at = child.getEnd();
    };
    visit(node);
    return tidy(text + source.slice(at, node.getEnd()));
  }

  /** For a declaration without a type annotation. */
  inferred(node: Node): string {
    return this.printed(this.project.checker.getTypeAtLocation(node));
  }

  /** The type of a field or a method. */
  ofMember(symbol: TypeSymbol): string {
    const node = symbol.declarations[0]!.resolve()!;
    if ((isPropertySignatureDeclaration(node) || isPropertyDeclaration(node)) && node.type !== undefined) {
      return this.text(node.type);
    }
    if (isMethodDeclaration(node) || isMethodSignatureDeclaration(node) || isFunctionDeclaration(node)) {
      return `(${this.parameters(node).join(', ')}) => ${this.returned(node)}`;
    }
    return this.printed(this.project.checker.getTypeOfSymbol(symbol));
  }

  parameters({ parameters }: Pick<SignatureDeclaration, 'parameters'>): readonly string[] {
    return parameters.map((one) => this.parameter(one));
  }

  returned(node: Node & Pick<SignatureDeclaration, 'type'>): string {
    if (node.type !== undefined) return this.text(node.type);
    const { checker } = this.project;
    return this.printed(checker.getReturnTypeOfSignature(checker.getSignatureFromDeclaration(node)!));
  }

  referred(node: Node): TypeSymbol | undefined {
    if (!isTypeReferenceNode(node)) return undefined;
    const { checker } = this.project;
    const symbol = checker.getSymbolAtLocation(node.typeName)!;
    return (symbol.flags & SymbolFlags.Alias) === 0 ? symbol : checker.getAliasedSymbol(symbol);
  }

  isExported(symbol: TypeSymbol | undefined): boolean {
    return symbol !== undefined && this.exports.has(symbol.id);
  }

  /** Whether it is from a library. */
  isForeign(declaration: Node): boolean {
    const { program } = this.project;
    const file = declaration.getSourceFile();
    return program.isSourceFileDefaultLibrary(file) || program.isSourceFileFromExternalLibrary(file);
  }

  private parameter({ name, questionToken, initializer, type }: ParameterDeclaration): string {
    const called = isIdentifier(name) ? name.getText() : 'options';
    const optional = questionToken !== undefined || initializer !== undefined ? '?' : '';
    return `${called}${optional}: ${type === undefined ? this.inferred(name) : this.text(type)}`;
  }

  private printed(type: Type | undefined): string {
    return tidy(this.project.checker.typeToString(type!, undefined, NodeBuilderFlags.NoTruncation));
  }

  private replacement(node: Node, given: Arguments): string | undefined {
    if (isMappedTypeNode(node)) return 'object';
    if (isIndexedAccessTypeNode(node)) return this.elements(node);
    const symbol = this.referred(node);
    if (symbol === undefined || !isTypeReferenceNode(node)) return undefined;
    const types = (node.typeArguments ?? []).map((one) => this.text(one, given));
    const generic = types.length === 0 ? '' : `<${types.join(', ')}>`;
    const exported = this.exports.get(symbol.id);
    if (exported !== undefined) {
      if (!isPart(node.parent)) this.mentioned.add(exported);
      return `${exported}${generic}`;
    }
    if ((symbol.flags & SymbolFlags.TypeParameter) !== 0) return bound(given.get(symbol.name), node.parent);
    return bound(this.definition(symbol, types), node.parent);
  }

  /** Expands a name that this project declares; undefined for a built-in name. */
  private definition(symbol: TypeSymbol, types: readonly string[]): string | undefined {
    const declaration = symbol.declarations[0]!.resolve()!;
    if (this.isForeign(declaration)) return undefined;
    if (isTypeAliasDeclaration(declaration)) {
      const names = declaration.typeParameters?.map(({ name }) => name.getText()) ?? [];
      return this.text(declaration.type, new Map(names.map((name, at) => [name, types[at]!])));
    }
    if (!isInterfaceDeclaration(declaration) && !isClassDeclaration(declaration)) return undefined;
    const [base] = declaration.heritageClauses?.flatMap((clause) => clause.types) ?? [];
    if (base !== undefined) return base.getText();
    return isClassDeclaration(declaration) ? 'unknown' : this.spelledOut(symbol);
  }

  /** `(typeof list)[number]`, in the order of the list, or the type of a field whose owner cannot be imported. */
  private elements(node: IndexedAccessTypeNode): string | undefined {
    const { checker } = this.project;
    const list = checker.getTypeFromTypeNode(node.objectType);
    if (!list?.isTypeReference() || !list.getTarget().isTupleType()) {
      const owner = this.referred(node.objectType);
      const isHidden =
        owner !== undefined && !this.isExported(owner) && (owner.flags & SymbolFlags.TypeParameter) === 0;
      return isHidden ? this.printed(checker.getTypeFromTypeNode(node)) : undefined;
    }
    return checker
      .getTypeArguments(list)
      .map((one) => this.printed(one))
      .join(' | ');
  }

  private spelledOut(symbol: TypeSymbol): string {
    const { checker } = this.project;
    const fields = checker
      .getPropertiesOfType(checker.getDeclaredTypeOfSymbol(symbol))
      .map((one) => `${one.name}${isOptional(one) ? '?' : ''}: ${this.ofMember(one)}`);
    return `{ ${fields.join('; ')} }`;
  }
}

const isPart = (node: Node): boolean => isTypeReferenceNode(node) && node.typeName.getText() === 'Pick';

/** Parenthesizes a union where the surrounding type would otherwise bind tighter. */
function bound(text: string | undefined, parent: Node): string | undefined {
  if (text === undefined || !(isArrayTypeNode(parent) || isIntersectionTypeNode(parent))) return text;
  let outside = text.replaceAll('=>', '');
  for (let before = ''; before !== outside; ) {
    before = outside;
    outside = outside.replaceAll(/[([{<][^()[\]{}<>]*[)\]}>]/g, '');
  }
  return outside.includes('|') ? `(${text})` : text;
}

export const isOptional = ({ flags }: TypeSymbol): boolean => (flags & SymbolFlags.Optional) !== 0;

const tidy = (text: string): string =>
  text
    .replaceAll(/\/\*[\s\S]*?\*\//g, '')
    .replaceAll(/\breadonly /g, '')
    .replaceAll(/import\("[^"]*"\)\./g, '')
    .replaceAll(/\s+/g, ' ')
    .replaceAll(/;? }/g, ' }')
    .replaceAll(/([{(:=]) \| /g, '$1 ')
    .replaceAll(' } & { ', '; ')
    .replaceAll(/\((\w+\[\])\)\[\]/g, '$1[]')
    .replaceAll('( ', '(')
    .replaceAll(', )', ')')
    .replaceAll(/"([^"']*)"/g, "'$1'")
    .replace(/^ ?\| /, '')
    .trim();
