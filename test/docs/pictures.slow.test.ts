import { readFileSync } from 'node:fs';
import { expect } from 'vitest';
import { canTrace } from '../harness/environments/tracer/traced.ts';
import { canRun } from '../harness/extensions/web-apps/race/suite/installed.ts';
import { groups } from '../harness/extensions/web-apps/race/suite/suite.ts';
import { noBrowser } from '../harness/report/browser.ts';
import { nightlyFor } from '../support/nightly.ts';
import { recordedTextPath, type Scene, takePictures } from './pictures.ts';

/** The text of the picture of etcd differs in every run. */
const isAvailable: Partial<Record<Scene, boolean>> = { simulated: true, race: canRun(groups.traps!), crash: canTrace };

nightlyFor('race', 'crash').for(Object.keys(isAvailable) as Scene[])(
  "the %s pictures show today's pages; if not: npx node test/docs/pictures.ts",
  { timeout: 300_000 },
  async (scene, { skip }) => {
    if (noBrowser !== undefined) skip(noBrowser);
    skip(!isAvailable[scene]);
    const recorded = JSON.parse(readFileSync(recordedTextPath, 'utf8'));
    for (const { name, text } of await takePictures(scene)) expect(text, name).toBe(recorded[name]);
  },
);
