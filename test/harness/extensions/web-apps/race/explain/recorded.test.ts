/** The scenes are from executions of Gitea and of small applications, on real databases. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import { expect, test } from 'vitest';
import type { Anomaly } from '../../../../../../harness/extensions/web-apps/checker/anomaly.ts';
import type { Comparison } from '../../../../../../harness/extensions/web-apps/race/explain/effects.ts';
import {
  explainError,
  explainFailure,
  explainMismatch,
} from '../../../../../../harness/extensions/web-apps/race/explain/explain.ts';
import type { Scene } from '../../../../../../harness/extensions/web-apps/race/explain/scene.ts';
import { evidenceLines } from '../../../../../../harness/extensions/web-apps/report/evidence-text.ts';
import { painter } from '../../../../../../harness/support/terminal.ts';
import { Redaction } from '../../../../../../system-under-test/define/setup/redaction.ts';

interface Recorded {
  readonly name: string;
  readonly scene: Scene;
  readonly guess: Anomaly;
  readonly comparison?: Comparison;
  readonly failing?: number;
}

const recorded: Recorded[] = JSON.parse(
  gunzipSync(readFileSync(join(import.meta.dirname, 'scenes.json.gz'))).toString(),
);
const redactor = new Redaction((text) => text);

function explain({ scene, guess, comparison, failing }: Recorded) {
  if (failing !== undefined) return { anomaly: undefined, ...explainError(scene, failing, redactor)! };
  return comparison
    ? explainMismatch(scene, guess, comparison, redactor)
    : explainFailure(scene, guess, 'app1 terminates', redactor);
}

function screenOf(one: Recorded, width: number): string[] {
  const { names, outcome } = one.scene;
  const evidence = { sections: [], ...explain(one) };
  const requests = outcome.responses.map((_, at) => ({ name: names[at]!, node: '' }));
  return [
    `${one.name}: ${evidence.anomaly ?? evidence.warning}`,
    ...evidenceLines(evidence, requests, { width, paint: painter(false) }),
    '',
  ];
}

test('each race is explained on one screen', async () => {
  const screens = recorded.map((one) => screenOf(one, 120));
  expect(screens.filter(({ length }) => length > 45)).toEqual([]);
  expect(recorded.flatMap((one) => screenOf(one, 80)).filter(({ length }) => length > 80)).toEqual([]);
  await expect(screens.flat().join('\n')).toMatchFileSnapshot('screens.txt');
});

test('an error that a serial order or a fault also causes is no warning', () => {
  const { scene, failing } = recorded.find(({ name }) => name === 'a deadlock')!;
  const { outcome, serial } = scene;
  expect(
    explainError({ ...scene, serial: [...serial, { ...outcome, order: [0, 1] }] }, failing!, redactor),
  ).toBeUndefined();
  expect(explainError({ ...scene, outcome: { ...outcome, faulted: 0 } }, failing!, redactor)).toBeUndefined();
});

test('without statements, the sentence has only what differs, and the kind stays the guess', () => {
  const star = recorded[0]!;
  expect(explain({ ...star, scene: { ...star.scene, moves: [] } })).toMatchObject({
    anomaly: 'lost update',
    explanation: { sentence: '`repository.num_stars` is -1, but 0 in any serial order.' },
  });
});
