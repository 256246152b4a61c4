import HostModule from 'node:module';
import host from 'node:process';
import { transform } from 'sucrase';
import { outsideSimulation } from '../current.ts';
import { onOriginalLines } from './original-lines.ts';
import { codedError } from './thread-cache.ts';

/** The code of the error for a file that is valid, but cannot be compiled here. */
export const unsupportedSyntax = 'FAULTLINE_UNSUPPORTED_SYNTAX';

const { stripTypeScriptTypes: native } = HostModule as {
  stripTypeScriptTypes?(code: string, options?: object): string;
};

/** Without Node's warning, which only the first process of a thread would see. */
export function stripTypeScriptTypes(code: string, options?: object): string {
  const { emitWarning } = host;
  host.emitWarning = () => undefined;
  try {
    return outsideSimulation(() => native!(code, options));
  } finally {
    host.emitWarning = emitWarning;
  }
}

/** Node's own support of TypeScript, which ignores tsconfig.json. Node 20 has none. */
export function stripAsNode(text: string, file: string, mode: 'strip' | 'transform'): string {
  if (native === undefined) return stripWithSucrase(text, file, true);
  try {
    if (mode === 'strip') return stripTypeScriptTypes(text);
    return onOriginalLines(stripTypeScriptTypes(text, { mode, sourceMap: true }));
  } catch (error) {
    throw Object.assign(error as Error, { message: `${(error as Error).message} (${file})` });
  }
}

export function stripWithSucrase(text: string, filePath: string, keepUnusedImports: boolean): string {
  // Sucrase would drop such a namespace silently.
  const namespace =
    /^([ \t]*)(export )?namespace [\w.]+ \{\r?\n(\1[ \t].*\r?\n|\r?\n)*?\1\s+export (const|let|var|(async )?function|class|enum)\b/m;
  if (namespace.test(text)) throw codedError(unsupportedSyntax, 'a TypeScript namespace that contains values');
  return transform(text, { filePath, transforms: ['typescript'], disableESTransforms: true, keepUnusedImports }).code;
}
