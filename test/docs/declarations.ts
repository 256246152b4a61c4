/** Reads the exports of modules through the compiler: names, types and doc comments. */
import { join } from 'node:path';
import { getTextOfJSDocComment, type JSDoc, type Node, type SignatureDeclaration } from 'typescript/unstable/ast';
import {
  isArrowFunction,
  isClassDeclaration,
  isConstructorDeclaration,
  isExportDeclaration,
  isExportSpecifier,
  isFunctionDeclaration,
  isInterfaceDeclaration,
  isIntersectionTypeNode,
  isMethodSignatureDeclaration,
  isModuleDeclaration,
  isNamespaceExport,
  isPropertySignatureDeclaration,
  isTypeAliasDeclaration,
  isTypeLiteralNode,
  isVariableDeclaration,
} from 'typescript/unstable/ast/is';
import {
  API,
  type Project,
  SignatureKind,
  SymbolFlags,
  type Type,
  type Symbol as TypeSymbol,
} from 'typescript/unstable/sync';
import { isOptional, WrittenTypes } from './written-types.ts';

export interface Member {
  readonly name: string;
  readonly type: string;
  readonly summary: string;
}

export interface Declaration {
  readonly name: string;
  readonly isType: boolean;
  /** The first paragraph of the doc comment. */
  readonly summary: string;
  readonly examples: readonly string[];
  /** The signature or type; absent if the members describe it. */
  readonly code?: string;
  readonly members: readonly Member[];
  /** Other exports that its types name. */
  readonly mentions: ReadonlySet<string>;
}

/**
 * Returns the exports of each module, and the members that it adds to other modules' interfaces.
 *
 * @param config the tsconfig file; like the modules, it is relative to `root`
 */
export function declarationsOf(
  root: string,
  config: string,
  modules: readonly string[],
): ReadonlyMap<string, readonly Declaration[]> {
  const api = new API();
  try {
    const project = api.updateSnapshot({ openProject: join(root, config) }).getProject(join(root, config))!;
    const symbols = modules.map((module) => {
      const path = join(root, module);
      return [module, [...exportsOf(project, path), ...additionsOf(project, path)]] as const;
    });
    const names = new Map(
      symbols.flatMap(([, list]) => list.map((symbol) => [originalOf(project, symbol).id, symbol.name])),
    );
    return new Map(
      symbols.map(([module, list]) => [module, list.map((symbol) => new Reader(project, names).declaration(symbol))]),
    );
  } finally {
    api.close();
  }
}

function exportsOf({ program, checker }: Project, module: string): readonly TypeSymbol[] {
  const symbol = checker.getSymbolAtLocation(program.getSourceFile(module)!);
  return symbol === undefined ? [] : checker.getExportsOfModule(symbol);
}

/** The members that a `declare module` adds to interfaces. */
function additionsOf({ program, checker }: Project, module: string): readonly TypeSymbol[] {
  const added: TypeSymbol[] = [];
  const visit = (node: Node): undefined => {
    if (!isInterfaceDeclaration(node)) return node.forEachChild(visit);
    for (const member of node.members.filter(isMethodSignatureDeclaration)) {
      added.push(checker.getSymbolAtLocation(member.name)!);
    }
  };
  program.getSourceFile(module)!.statements.filter(isModuleDeclaration).forEach(visit);
  return added;
}

const originalOf = ({ checker }: Project, symbol: TypeSymbol): TypeSymbol =>
  (symbol.flags & SymbolFlags.Alias) === 0 ? symbol : checker.getAliasedSymbol(symbol);

const maxLineLength = 100;

/** Wraps a long type before the alternatives of a union and after the elements of a list. */
function filled(code: string): string {
  const lines = [''];
  let depth = 0;
  for (const part of code.split(/(?<=, |& )|(?=\| )/)) {
    const breaks = part.startsWith('|') ? depth === 0 || part.startsWith('| {') : depth === 1 || part.startsWith('(');
    if (breaks && `${lines.at(-1)}${part}`.trimEnd().length > maxLineLength) lines.push('  ');
    lines[lines.length - 1] += part;
    depth += part.replaceAll(/[^([{]/g, '').length - part.replaceAll(/[^)\]}]/g, '').length;
  }
  return lines.map((line) => line.trimEnd()).join('\n');
}

/** The parameters of a generic function or type. */
const generic = ({ typeParameters = [] as never }: Pick<SignatureDeclaration, 'typeParameters'>): string =>
  typeParameters.length === 0 ? '' : `<${typeParameters.map(({ name }) => name.getText()).join(', ')}>`;

/** The comment on `export * as name`, which is not part of the symbol. */
function commentOn(node: Node): Comment {
  const [comment] = (node.jsDoc ?? []) as readonly JSDoc[];
  const examples = (comment?.tags ?? []).filter(({ tagName }) => tagName.text === 'example');
  return {
    summary: firstParagraph(getTextOfJSDocComment(comment?.comment) ?? ''),
    examples: examples.map((tag) => getTextOfJSDocComment(tag.comment) ?? ''),
  };
}

/** Joins the lines, except those of a list. */
const firstParagraph = (text: string): string => text.split('\n\n')[0]!.replaceAll(/\n(?!- ) */g, ' ');

const isTypeOnly = (node: Node): boolean =>
  isExportSpecifier(node) &&
  (node.isTypeOnly || (isExportDeclaration(node.parent.parent) && node.parent.parent.isTypeOnly));

type Comment = Pick<Declaration, 'summary' | 'examples'>;
type Shape = Pick<Declaration, 'code' | 'members'>;

/** Reads one declaration. */
class Reader {
  private readonly project: Project;
  private readonly types: WrittenTypes;

  constructor(project: Project, names: ReadonlyMap<number, string>) {
    this.project = project;
    this.types = new WrittenTypes(project, names);
  }

  declaration(symbol: TypeSymbol): Declaration {
    const { name } = symbol;
    const original = originalOf(this.project, symbol);
    const node = symbol.declarations[0]!.resolve()!;
    const isType = (original.flags & SymbolFlags.Value) === 0 || isTypeOnly(node);
    const shape = this.shape(name, original, isType);
    const comment = isNamespaceExport(node) ? commentOn(node.parent) : this.comment(original);
    const mentions = new Set(this.types.mentioned);
    mentions.delete(name);
    return { name, isType, ...comment, ...shape, mentions };
  }

  private shape(name: string, symbol: TypeSymbol, isType: boolean): Shape {
    const { checker } = this.project;
    const node = symbol.declarations[0]!.resolve()!;
    if (isFunctionDeclaration(node) || isMethodSignatureDeclaration(node)) return this.called(name, node);
    if (isVariableDeclaration(node)) {
      const { initializer, type } = node;
      if (initializer !== undefined && isArrowFunction(initializer)) return this.called(name, initializer);
      const written = type === undefined ? this.types.inferred(node.name) : this.types.text(type);
      return { code: filled(`${name}: ${written}`), members: [] };
    }
    if (isClassDeclaration(node) && !isType) {
      const made = node.members.find(isConstructorDeclaration);
      const { code = `new ${name}()` } = made === undefined ? {} : this.called(`new ${name}`, made);
      return { code, members: this.members(checker.getDeclaredTypeOfSymbol(symbol)) };
    }
    if (isTypeAliasDeclaration(node)) return this.alias(`${name}${generic(node)}`, symbol, node.type);
    if (isInterfaceDeclaration(node) || isClassDeclaration(node)) {
      const code = node.typeParameters && `interface ${name}${generic(node)}`;
      return { ...(code && { code }), members: this.members(checker.getDeclaredTypeOfSymbol(symbol)) };
    }
    return { members: checker.getExportsOfModule(symbol).flatMap((one) => this.member(originalOf(this.project, one))) };
  }

  private called(name: string, node: SignatureDeclaration): Shape {
    const parameters = this.types.parameters(node);
    const head = `${name}${generic(node)}`;
    const returned =
      isMethodSignatureDeclaration(node) || isConstructorDeclaration(node) ? '' : `: ${this.types.returned(node)}`;
    const code = `${head}(${parameters.join(', ')})${returned}`;
    const long = `${head}(\n${parameters.map((one) => `  ${one},\n`).join('')})${returned}`;
    return { code: code.length > maxLineLength ? long : code, members: [] };
  }

  private alias(name: string, symbol: TypeSymbol, node: Node): Shape {
    const type = this.project.checker.getDeclaredTypeOfSymbol(symbol);
    const parts = isIntersectionTypeNode(node) ? node.types : [node];
    // Its comment names what is left out, so that the other members are not listed twice.
    if (parts.length > 1 && parts[0]!.getText().startsWith('Omit<SystemParts')) return { members: [] };
    const addsToExport = parts.some((part) => this.types.isExported(this.types.referred(part)));
    if (this.isOneObject(type) && !addsToExport) return { members: this.members(type) };
    return { code: filled(`type ${name} = ${this.types.text(node)}`), members: this.documentedIn(node) };
  }

  /** True if the members describe the type fully. In a union, every alternative must have the same members. */
  private isOneObject(type: Type): boolean {
    const { checker } = this.project;
    const size = (one: Type): number => checker.getPropertiesOfType(one).length;
    if (checker.getSignaturesOfType(type, SignatureKind.Call).length > 0) return false;
    if (!type.isUnionType()) return type.isIntersectionType() || type.isObjectType();
    return type.getTypes()!.every((one) => one.isIntersectionType() && size(one) === size(type));
  }

  private members(type: Type): readonly Member[] {
    return this.project.checker.getPropertiesOfType(type).flatMap((one) => this.member(one));
  }

  /** Returns the member, followed by its nested members if those are documented. */
  private member(symbol: TypeSymbol): readonly Member[] {
    const node = symbol.declarations[0]!.resolve()!;
    const tags = this.project.checker.getJsDocTagsOfSymbol(symbol);
    const isHidden = tags.some(({ name }) => name === 'internal') || /^(private|declare) /.test(node.getText());
    if (isHidden || /^__[@#]/.test(symbol.name)) return [];
    const name = `${symbol.name}${isOptional(symbol) ? '?' : ''}`;
    const inner = this.inner(node);
    const own = {
      name,
      type: inner.length > 0 ? 'object' : this.types.ofMember(symbol),
      summary: this.summary(symbol),
    };
    return [own, ...inner.map((one) => ({ ...one, name: `${symbol.name}.${one.name}` }))];
  }

  /** The members of a field whose type is written out in place, or is an interface that is not exported. */
  private inner(node: Node): readonly Member[] {
    if (!isPropertySignatureDeclaration(node) || node.type === undefined || !this.isWrittenOut(node.type)) return [];
    const members = this.members(this.project.checker.getTypeFromTypeNode(node.type)!);
    return members.some(({ summary }) => summary !== '') ? members : [];
  }

  private isWrittenOut(type: Node): boolean {
    const referred = this.types.referred(type);
    if (referred === undefined) return isTypeLiteralNode(type) || isIntersectionTypeNode(type);
    if (this.types.isExported(referred)) return false;
    const declaration = referred.declarations[0]!.resolve()!;
    return referred.name === 'Pick' || (isInterfaceDeclaration(declaration) && !this.types.isForeign(declaration));
  }

  /** The fields with doc comments in a type that is written out. */
  private documentedIn(node: Node): readonly Member[] {
    const found: Member[] = [];
    const visit = (child: Node): undefined => {
      if (!isPropertySignatureDeclaration(child) || child.jsDoc === undefined) return child.forEachChild(visit);
      found.push(...this.member(this.project.checker.getSymbolAtLocation(child.name)!));
    };
    visit(node);
    return found;
  }

  private summary(symbol: TypeSymbol): string {
    return firstParagraph(this.project.checker.getDocumentationCommentOfSymbol(symbol));
  }

  private comment(symbol: TypeSymbol): Comment {
    const tags = this.project.checker.getJsDocTagsOfSymbol(symbol);
    return {
      summary: this.summary(symbol),
      examples: tags.flatMap(({ name, text }) => (name === 'example' && text !== undefined ? [text] : [])),
    };
  }
}
