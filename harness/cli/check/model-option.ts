import { isUtf8 } from 'node:buffer';
import { existsSync, readFileSync, statSync } from 'node:fs';
import { resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import type { AnyModel } from '../../../checkers/models/model.ts';
import { models } from '../../../checkers/models/models.ts';
import { UsageError, unknownName } from '../../support/errors.ts';
import { logToStderr } from '../command.ts';

/** The model that `--model` names, with its URL if it is user-defined. */
export interface ResolvedModel {
  readonly model: AnyModel;
  readonly url?: string;
}

const looksLikeFile = (given: string): boolean => /[./\\]/.test(given);

/**
 * Resolves a built-in model by name, or loads a TypeScript or JavaScript file whose default or only export is a model.
 *
 * @throws UsageError
 */
export async function resolveModel(given: string, others: readonly string[]): Promise<ResolvedModel> {
  const model = models.get(given);
  if (model !== undefined) return { model };
  if (!looksLikeFile(given)) throw unknownName('model', given, [...models.keys(), ...others]);
  const path = resolve(given);
  if (!existsSync(path)) throw new UsageError(`--model: no such file: '${given}'`);
  if (!statSync(path).isFile()) throw new UsageError(`--model: '${given}' is not a file`);
  if (!isUtf8(readFileSync(path)))
    throw new UsageError(`--model: ${given}: Node loads only UTF-8 modules; save it as UTF-8`);
  const url = pathToFileURL(path).href;
  const { loadModel } = await import('../../../checkers/user-model/load.ts');
  const loaded = await loadModel(url, (message) => logToStderr(`${given}: warning: ${message}`));
  if (loaded.kind === 'refused') throw new UsageError(`--model: ${given}: ${oneLine(loaded.why)}`);
  return { model: loaded.model, url };
}

const oneLine = (text: string): string => text.replaceAll(/\s*\n\s*/g, ' ');
