/** Stores the outcomes of the suite's races for `invariance.long.test.ts`. Run it after a change to `Outcome`. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { race } from '../../../../../../harness/api/index.ts';
import type { Outcome } from '../../../../../../harness/extensions/web-apps/checker/outcome.ts';
import { Specification } from '../../../../../../harness/extensions/web-apps/checker/specification.ts';
import { answerOf, evidence, groups, systemOf } from './suite.ts';

let judged = new Map<Outcome['startMs'], { outcome: Outcome; by: Specification }>();
const { judge } = Specification.prototype;
Specification.prototype.judge = function (outcome) {
  if (!outcome.idsMayCoincide) judged.set(outcome.startMs, { outcome, by: this });
  return judge.call(this, outcome);
};

const store = mkdtempSync(join(tmpdir(), 'faultline-record-'));
const recorded = [];
for (const [title, group] of Object.entries({ evidence, ...groups }))
  for (const [name, [expected, { lenient = false, disable, ignore }]] of Object.entries(group.cases)) {
    // No comparison of outcomes by the default rules decides these.
    if ((disable ?? ignore) !== undefined || /^(crash|failed assertion|undecided)/.test(expected)) continue;
    judged = new Map();
    const { races } = await race({ system: systemOf(group), races: name, nemesis: group.nemesis ?? [], store });
    const answer = answerOf(races[0]!);
    console.log(`${title}/${name}: ${answer}`);
    if (!answer.startsWith(expected)) process.exitCode = 1;
    const serial = [...judged.values()].at(-1)?.by.baseline.groups.flat();
    if (serial === undefined) continue;
    // The outcome that asks for later reads is executed again with them.
    const hasReads = serial.some(({ later }) => later);
    const outcomes = Array.from(judged.values(), ({ outcome }) => outcome).filter(
      ({ startMs, later }) => startMs > serial[0]!.startMs && (later || !hasReads),
    );
    recorded.push({ name: `${title}/${name}`, expected, lenient, serial, outcomes });
  }
rmSync(store, { recursive: true });
writeFileSync(join(import.meta.dirname, 'outcomes.json.gz'), gzipSync(JSON.stringify(recorded)));
