/** One process's instance of a module, as ES modules see it. Linking and evaluation follow the ECMAScript standard. */
import type { CompiledModule, Getter, Imported } from './transform.ts';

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
  readonly source: CompiledModule | SyntheticModule;
  /** One for each request of the source. Undefined until they are loaded. */
  dependencies: readonly ModuleRecord[] | undefined;
  /** The suspended body of an ES module. */
  body: Generator | AsyncGenerator | undefined;
  #locals: readonly Getter[] | undefined;
  #namespace: object | undefined;

  constructor(source: CompiledModule | SyntheticModule) {
    this.source = source;
  }

  /** Throws if an import or re-export does not exist. */
  checkImports(): void {
    const { source } = this;
    if (source.format === 'synthetic') return;
    for (const one of [...source.imports, ...source.exports.values()]) {
      if (typeof one === 'number') continue;
      const binding = this.#follow(one, []);
      if (typeof binding === 'object') continue;
      const { specifier } = source.requests[one.request]!;
      const requested = `The requested module '${specifier}'`;
      if (binding === 'ambiguous')
        throw new SyntaxError(`${requested} contains conflicting star exports for name '${one.name}'`);
      const target = this.dependencies![one.request]!.source;
      if (target.format === 'synthetic' && target.isCommonJs)
        throw new SyntaxError(`Named export '${one.name}' not found. ${requested} is a CommonJS module`);
      throw new SyntaxError(`${requested} does not provide an export named '${one.name}'`);
    }
  }

  /** Creates the module's variables and hoists its functions. */
  instantiate(importModule: Parameters<CompiledModule['instantiate']>[1], meta: () => object): void {
    const { source } = this;
    if (source.format === 'synthetic') return;
    const link = (locals: readonly Getter[]): Getter[] => {
      this.#locals = locals;
      return source.imports.map((one) => ModuleRecord.#getterOf(this.#follow(one, []) as Binding));
    };
    this.body = source.instantiate.call(undefined, link, importModule, meta);
    void this.body.next();
  }

  get namespace(): object {
    this.#namespace ??= this.createNamespace({});
    return this.#namespace;
  }

  createNamespace(extra: Readonly<Record<string, Getter>>): object {
    const namespace = Object.create(null, { [Symbol.toStringTag]: { value: 'Module' } });
    for (const name of [...new Set([...this.#names(new Set()), ...Object.keys(extra)])].sort()) {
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

  #names(seen: Set<ModuleRecord>): readonly string[] {
    const { source } = this;
    if (source.format === 'synthetic') return source.names();
    if (seen.has(this)) return [];
    seen.add(this);
    const starred = source.stars.flatMap((request) => this.dependencies![request]!.#names(seen));
    return [...source.exports.keys(), ...starred.filter((name) => name !== 'default')];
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
