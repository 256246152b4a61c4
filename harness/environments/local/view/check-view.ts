/** Tries the view before any run. */
import { mkdtempSync, realpathSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { System } from '../../../../system-under-test/contract/system.ts';
import { needsGuard } from '../../../config/guarded-systems.ts';
import { removeTree } from '../../../support/locked-files.ts';
import { realPath } from '../../../support/paths.ts';
import type { DoctorCheck } from '../../cluster/descriptor.ts';
import { consent, isOutsideAllowed, unguardedFiles } from '../guard/consent.ts';
import { guardObstacle } from '../guard/guard-obstacle.ts';
import { openOverlay } from './run-files.ts';

export async function checkView(): Promise<DoctorCheck> {
  const what = 'private view';
  const why = await whyNoOverlay(process.cwd());
  if (why === undefined) return { what, state: 'opened one; a run discards its changes to your files', ok: true };
  const isGuarded = (await guardObstacle()) === undefined;
  const others = isGuarded ? 'the tracer guards your other files' : `need the tracer, or ${consent}`;
  return { what, state: `${why}, so nodes run in a copy of the project, and ${others}`, ok: undefined };
}

/** Otherwise each run of a campaign would be refused by itself. @throws UsageError */
export async function requireGuardedFiles(system: System): Promise<void> {
  const whyNoTracer = needsGuard(system) && !isOutsideAllowed() ? await guardObstacle() : undefined;
  if (whyNoTracer === undefined) return;
  const whyNoView = await whyNoOverlay(realPath(system.processes?.folder ?? '.') ?? process.cwd());
  if (whyNoView !== undefined) throw unguardedFiles(whyNoView, whyNoTracer);
}

async function whyNoOverlay(folder: string): Promise<string | undefined> {
  const dataRoot = realpathSync(mkdtempSync(join(tmpdir(), 'faultline-')));
  try {
    const overlay = await openOverlay({ dataRoot, folder, store: dataRoot, shared: [] }, []);
    if (typeof overlay === 'string') return overlay;
    await overlay.close();
    return undefined;
  } finally {
    removeTree(dataRoot);
  }
}
