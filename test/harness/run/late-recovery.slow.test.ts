/** These runs mostly wait, so each group runs at once. */
import { describe, expect, test } from 'vitest';
import type { RunSummary } from '../../../harness/store/run-summary.ts';
import { inBackground } from '../../support/in-background.ts';
import { shortRun, sluggishProject } from './sluggish.ts';

function runOf(defect: string, { nemesis = 'kill', flags = '', lines = [] as string[], env = {} } = {}) {
  const { faultline } = sluggishProject(defect, ...lines);
  return inBackground(async () => {
    const { stdout, stderr } = await faultline(`${shortRun} --nemesis ${nemesis} --json${flags}`, env);
    if (stdout === '') throw new Error(stderr);
    return JSON.parse(stdout) as RunSummary;
  });
}

const defects = [
  ['unready', 'no-recovery'],
  ['refusing', 'no-recovery'],
  ['read-only', 'no-recovery'],
  ['apart', 'no-convergence'],
] as const;

describe('a system that is only slow', () => {
  const usualWait = { FAULTLINE_RECOVERY_TIMEOUT: '' };
  for (const [defect, kind] of defects) {
    const run = runOf(defect, { flags: ' --option delay=22000', env: usualWait });
    test(`passes after being ${defect}, with the time that it needed`, async () => {
      const { verdict, why, notes } = await run();
      expect(verdict, why).toBe('pass');
      expect(notes?.[0]).toMatch(kind === 'no-recovery' ? /needed \d+ s to recover/ : /needed \d+ s to converge/);
    });
  }
  const run = runOf('unready', { nemesis: 'kill:all', flags: ' --option delay=22000', env: usualWait });
  test('gets more load if nothing could succeed between its fault and the time limit', async () => {
    const { verdict, why } = await run();
    expect(verdict, why).toBe('pass');
  });
});

describe('a system that stays broken', () => {
  for (const [defect, kind] of defects) {
    const run = runOf(defect);
    test(`is suspect if it stays ${defect}, with a story and a bound`, async () => {
      const { verdict, doubts = [] } = await run();
      expect(verdict).toBe('undecided');
      expect(doubts[0]).toMatchObject({ kind, boundSeconds: expect.any(Number) });
      expect(doubts[0]!.story!.join('\n')).toMatch(/killed/);
    });
  }
});

describe('a declaration', { tags: ['nightly'] }, () => {
  for (const [defect, kind] of [defects[1], defects[3]]) {
    const run = runOf(defect, { lines: [`allowDoubts: [${kind}]`] });
    test(`lets a system that stays ${defect} pass, and the headline says so`, async () => {
      const { verdict, why } = await run();
      expect([verdict, why]).toEqual(['pass', expect.stringMatching(/declared behavior.*'allowDoubts' permits/)]);
    });
  }
  const run = runOf('apart', { lines: ['allowDoubts: [no-recovery]'] });
  test('covers only its own kind', async () => {
    expect((await run()).doubts?.[0]?.kind).toBe('no-convergence');
  });
});

describe('a bound', { tags: ['nightly'] }, () => {
  for (const [defect] of defects) {
    const run = runOf(defect, { lines: ['progress: { within: 8s }'] });
    test(`makes it a violation to stay ${defect}`, async () => {
      const { verdict, why, doubts = [] } = await run();
      // A busy machine may take so much time from the nodes that it explains any delay.
      if (!doubts.some(({ kind }) => kind === 'overload')) expect(verdict, why).toBe('violation');
      else expect(verdict).not.toBe('pass');
    });
  }
});
