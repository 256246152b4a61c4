import type { AnyModel } from '../models/model.ts';
import { models } from '../models/models.ts';
import { guardModel } from '../user-model/guarded-model.ts';

/** How another thread loads a model, since functions cannot be sent between threads. */
export type ModelSource =
  | { readonly kind: 'name'; readonly name: string }
  /** The URL of a module whose default or only export is the model. */
  | { readonly kind: 'url'; readonly url: string };

/** Returns `undefined` for a model that is neither built in nor loaded from a URL. */
export function sourceOf(model: AnyModel, url: string | undefined): ModelSource | undefined {
  if (url !== undefined) return { kind: 'url', url };
  return models.get(model.name) === model ? { kind: 'name', name: model.name } : undefined;
}

export async function modelFrom(source: ModelSource): Promise<AnyModel> {
  if (source.kind === 'name') return models.get(source.name)!;
  const { loadModel } = await import('../user-model/load.ts');
  const loaded = await loadModel(source.url);
  if (loaded.kind === 'refused') throw new Error(loaded.why);
  return guardModel(loaded.model);
}
