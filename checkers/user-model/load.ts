import { type AnyModel, type Refusal, refused } from '../models/model.ts';
import { models } from '../models/models.ts';
import { asModel, misspelledMembers } from './shape.ts';

/**
 * Loads a model from a module: its default export, or its only export.
 *
 * The module is TypeScript that Node can strip, or JavaScript.
 *
 * @param url of the module, `file://` and so on
 * @param warn called for each member that seems to be misspelled. An index, as from `urls.map(loadModel)`, is ignored
 *
 * @example
 * import { pathToFileURL } from 'node:url';
 * import { loadModel } from 'faultline/checkers';
 *
 * const loaded = await loadModel(pathToFileURL('no-such-model.ts').href);
 * console.log(loaded.kind); // refused
 */
export async function loadModel(
  url: string,
  warn?: ((message: string) => void) | number,
): Promise<{ readonly kind: 'model'; readonly model: AnyModel } | Refusal> {
  let module: Readonly<Record<string, unknown>>;
  try {
    module = await import(url);
  } catch (error) {
    if ((error as { readonly code?: string }).code === 'ERR_UNKNOWN_FILE_EXTENSION')
      return refused(
        'this version of Node cannot load TypeScript: use Node 22.18 or later, or write the model in JavaScript',
      );
    return refused(error instanceof Error ? `${error.name}: ${error.message}` : String(error));
  }
  const names = Object.keys(module).sort();
  const name = 'default' in module ? 'default' : names.length === 1 ? names[0] : undefined;
  if (name === undefined) {
    const has = names.length === 0 ? 'nothing' : names.join(', ');
    return refused(`the model must be the default export or the only one; the module exports ${has}`);
  }
  const found = asModel(module[name]);
  if (found.kind === 'refused') return found;
  if (typeof warn === 'function') for (const message of misspelledMembers(module[name] as object)) warn(message);
  if (models.has(found.model.name)) {
    return refused(`"${found.model.name}" is the name of a built-in model; choose another name`);
  }
  return found;
}
