import type { SimulatedProcess } from '../simulated-process.ts';
import type { Disk } from './files.ts';
import type { HookChain } from './hooks.ts';
import type { NodeCommand } from './node-command.ts';
import type { Resolver } from './resolution.ts';
import type { Source, Sources } from './sources.ts';
import type { CompiledModule } from './transform.ts';
import type { TypeScriptTool } from './typescript-tools.ts';

export interface LoaderOptions {
  readonly command: NodeCommand;
  readonly directory: string;
  /** Where the process's disk may differ from the host's files. Without it, modules are loaded from the host. */
  readonly changedPaths?: ReadonlySet<string> | undefined;
  /** The exports of packages that are not loaded, by their specifiers. */
  readonly provided?: Readonly<Record<string, object>>;
  /** `name` has no `node:` prefix, and is never `module`. */
  builtin(name: string): unknown;
  onMainModule?(module: NodeJS.Module): void;
}

/** What the loaders of CommonJS and of ES modules have in common, and need from each other. */
export interface ModuleGraph {
  readonly process: SimulatedProcess;
  readonly options: LoaderOptions;
  readonly provided: ReadonlyMap<string, object>;
  readonly tool: TypeScriptTool;
  readonly disk: Disk;
  readonly resolver: Resolver;
  readonly sources: Sources;
  readonly hooks: HookChain;
  readonly asyncHooks: HookChain;
  /** Settles when the hooks of `module.register` are ready. Undefined if there are none. */
  readonly registration: Promise<void> | undefined;
  readonly mainUrl: string | undefined;
  readonly commonJs: { load(file: string, isMain: boolean, source: Source): unknown };
  readonly esModules: {
    import(specifier: unknown, parentUrl: string, options?: ImportCallOptions): Promise<unknown>;
    require(url: string, source: CompiledModule): unknown;
    syncBuiltins(): void;
  };
  builtin(name: string): unknown;
  register(specifier: string): void;
}
