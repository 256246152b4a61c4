/** Top-level fields that an extension adds to system files and to `defineSystem`. */
import type { z } from 'zod';
import type { System } from '../contract/system.ts';
import type { Compiler } from './compiler.ts';
import type { RunScope } from './setup/request-template.ts';
import type { SetUp } from './setup/setup.ts';
import type { Definition } from './validate-definition.ts';

export interface SystemFields {
  readonly inFile: z.ZodRawShape;
  /** The same fields in TypeScript, where they may hold functions. */
  readonly inCode: z.ZodRawShape;
  /** Those that define the HTTP requests of the load. With one of them, a system needs no client of its own. */
  readonly loadFields: readonly string[];
  /**
   * Compiles once. The result creates the system's parts for one run: `scope` is that of its setup, and `newScope`
   * starts without cookies and responses. @throws the source's error
   */
  compile(
    definition: Definition,
    compiler: Compiler,
    setUp: SetUp,
  ): (scope: RunScope, newScope: () => RunScope) => Partial<System>;
}

export const shapeOf = (added: readonly SystemFields[], language: 'inFile' | 'inCode'): object =>
  Object.assign({}, ...added.map((one) => one[language]));

export const loadFieldsOf = (added: readonly SystemFields[]): string[] => added.flatMap(({ loadFields }) => loadFields);

export const hasLoad = (definition: object | undefined, added: readonly SystemFields[]): boolean =>
  loadFieldsOf(added).some((field) => Object(definition)[field] !== undefined);
