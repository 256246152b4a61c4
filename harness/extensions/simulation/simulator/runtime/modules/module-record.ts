/** One process's instance of a module, as ES modules see it. Linking and evaluation follow the ECMAScript standard. */
import { redirectImports } from './generated-code.ts';
import type { CompiledModule, Getter, Imported, ImportModule } from './transform.ts';

/** A module that is not written as an ES module: CommonJS, JSON or built in. */
export interface SyntheticModule {
  readonly format: 'synthetic';
  readonly isCommonJs?: boolean;
  names(): readonly string[];
  getterOf(name: string): Getter | undefined;
  evaluate(): void;
}

/** Identifies a variable. Without a key, it is the namespace of the record. */
interface Binding {
  readonly record: ModuleRecord;
  readonly key: number | string | undefined;
}

export class ModuleRecord {
  readonly url: string;
  readonly source: CompiledModule | SyntheticModule;
  /** One for each request of the source. Undefined until they are loaded. */
  dependencies: readonly ModuleRecord[] | undefined;
  /** The suspended body of an ES module. */
  body: Generator | AsyncGenerator | undefined;
  isLinked = false;
  #imports: readonly Binding[] = [];
  /** For each name that `export *` reaches: the module that exports it, or null if several do. */
  #starred: Map<string, ModuleRecord | null> | undefined;
  #locals: readonly Getter[] | undefined;
  #namespace: object | undefined;

  constructor(url: string, source: CompiledModule | SyntheticModule) {
    this.url = url;
    this.source = source;
  }

  /** Throws if an import or re-export does not exist. */
  resolveImports(): void {
    const { source } = this;
    if (source.format === 'synthetic') return;
    const bindingOf = (one: Imported): Binding => {
      const binding = this.#follow(one, []);
      if (typeof binding === 'object') return binding;
      const { specifier } = source.requests[one.request]!;
      const requested = `The requested module '${specifier}'`;
      if (binding === 'ambiguous')
        throw new SyntaxError(`${requested} contains conflicting star exports for name '${one.name}'`);
      const target = this.dependencies![one.request]!.source;
      if (target.format === 'synthetic' && target.isCommonJs)
        throw new SyntaxError(`Named export '${one.name}' not found. ${requested} is a CommonJS module`);
      throw new SyntaxError(`${requested} does not provide an export named '${one.name}'`);
    };
    this.#imports = source.imports.map(bindingOf);
    for (const one of source.exports.values()) if (typeof one !== 'number') bindingOf(one);
  }

  /** Creates the module's variables and hoists its functions. */
  instantiate(importModule: ImportModule, meta: () => object): void {
    this.isLinked = true;
    const { source } = this;
    if (source.format === 'synthetic') return;
    const link = (locals: readonly Getter[]): Getter[] => {
      this.#locals = locals;
      return this.#imports.map(ModuleRecord.#getterOf);
    };
    this.body = source.instantiate.call(undefined, link, meta, importModule, redirectImports);
    void this.body.next();
  }

  get namespace(): object {
    this.#namespace ??= this.createNamespace({});
    return this.#namespace;
  }

  createNamespace(extra: Readonly<Record<string, Getter>>): object {
    const namespace = Object.create(null, { [Symbol.toStringTag]: { value: 'Module' } });
    for (const name of [
      ...new Set([...this.#ownNames(), ...this.#starredNames().keys(), ...Object.keys(extra)]),
    ].sort()) {
      const binding = this.#resolve(name, []);
      const get = typeof binding === 'object' ? ModuleRecord.#getterOf(binding) : undefined;
      if (get !== undefined || Object.hasOwn(extra, name))
        Object.defineProperty(namespace, name, { get: get ?? extra[name]!, enumerable: true });
    }
    return Object.preventExtensions(namespace);
  }

  static #getterOf({ record, key }: Binding): Getter {
    if (key === undefined) return () => record.namespace;
    if (typeof key === 'string') return (record.source as SyntheticModule).getterOf(key)!;
    // In a cycle, the exporting module may be instantiated later.
    return record.#locals?.[key] ?? (() => record.#locals![key]!());
  }

  #ownNames(): Iterable<string> {
    return this.source.format === 'synthetic' ? this.source.names() : this.source.exports.keys();
  }

  #starredNames(): ReadonlyMap<string, ModuleRecord | null> {
    if (this.#starred !== undefined) return this.#starred;
    const owners = new Map<string, ModuleRecord | null>();
    const reached = new Set<ModuleRecord>([this]);
    for (const record of reached) {
      if (record !== this) for (const name of record.#ownNames()) owners.set(name, owners.has(name) ? null : record);
      if (record.source.format === 'module')
        for (const at of record.source.stars) reached.add(record.dependencies![at]!);
    }
    this.#starred = owners;
    return owners;
  }

  #follow({ request, name }: Imported, path: readonly Binding[]): Binding | 'ambiguous' | undefined {
    const record = this.dependencies![request]!;
    return name === undefined ? { record, key: undefined } : record.#resolve(name, path);
  }

  #resolve(name: string, path: readonly Binding[]): Binding | 'ambiguous' | undefined {
    const { source } = this;
    if (source.format === 'synthetic') return source.getterOf(name) && { record: this, key: name };
    const own = source.exports.get(name);
    if (typeof own === 'number') return { record: this, key: own };
    if (own === undefined && (name === 'default' || source.stars.length === 0)) return undefined;
    if (path.some(({ record, key }) => record === this && key === name)) return undefined;
    const longer = [...path, { record: this, key: name }];
    if (own !== undefined) return this.#follow(own, longer);
    const owner = this.#starredNames().get(name);
    if (owner !== null) return owner === undefined ? undefined : owner.#resolve(name, longer);
    let found: Binding | undefined;
    for (const request of source.stars) {
      const binding = this.#follow({ request, name }, longer);
      if (binding === undefined) continue;
      if (binding === 'ambiguous' || (found && (found.record !== binding.record || found.key !== binding.key)))
        return 'ambiguous';
      found = binding;
    }
    return found;
  }
}
