import type Docker from 'dockerode';
import type { System } from '../../../system-under-test/contract/system.ts';
import type { Notify } from '../cluster/descriptor.ts';
import { ensureImage } from '../engine/image.ts';
import { ensureToolbox } from '../engine/toolbox.ts';
import { type UserImage, userImageOf } from './user-image.ts';

/** What the containers of a run are made of. */
export interface Images {
  /** faultline's own. */
  readonly node: string;
  /** Takes its place, with the volume that has faultline's programs. */
  readonly own: (UserImage & { readonly toolbox: string }) | undefined;
}

export async function prepareImages(
  engine: Docker,
  system: System,
  notify: Notify,
  signal?: AbortSignal,
): Promise<Images> {
  const node = await ensureImage(engine, notify, system.processes?.install);
  const own = await userImageOf(engine, system, notify, signal);
  return { node, own: own && { ...own, toolbox: await ensureToolbox(engine, node) } };
}
