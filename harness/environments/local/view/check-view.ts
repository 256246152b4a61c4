import { mkdtempSync, realpathSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { removeTree } from '../../../support/locked-files.ts';
import type { DoctorCheck } from '../../cluster/descriptor.ts';
import { consent } from '../guard/consent.ts';
import { guardObstacle } from '../guard/guard-obstacle.ts';
import { openOverlay } from './run-files.ts';

/** Opens the view that a run in the current directory would have. */
export async function checkView(): Promise<DoctorCheck> {
  const what = 'private view';
  const dataRoot = realpathSync(mkdtempSync(join(tmpdir(), 'faultline-')));
  try {
    const overlay = await openOverlay({ dataRoot, folder: process.cwd(), store: dataRoot, shared: [] }, []);
    if (typeof overlay !== 'string') {
      await overlay.close();
      return { what, state: 'opened one; a run discards its changes to your files', ok: true };
    }
    const isGuarded = (await guardObstacle()) === undefined;
    const others = isGuarded ? 'the tracer guards your other files' : `need the tracer, or ${consent}`;
    return { what, state: `${overlay}, so nodes run in a copy of the project, and ${others}`, ok: undefined };
  } finally {
    removeTree(dataRoot);
  }
}
