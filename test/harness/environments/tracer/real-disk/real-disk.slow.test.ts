import { join } from 'node:path';
import { execa, execaSync } from 'execa';
import { describe, expect, test } from 'vitest';
import { nightlyIf } from '../../../../support/nightly.ts';
import { canTrace, scratchDirectory } from '../traced.ts';
import type { Comparison } from './compare.ts';

const count = Number(process.env.FAULTLINE_SWEEP ?? 30);
const succeeds = (program: string, ...words: string[]) => !execaSync(program, words, { reject: false }).failed;
const canMount = canTrace && succeeds('unshare', '--mount', 'losetup', '--find') && process.getuid?.() === 0;

async function compare(type: string, sequences: number, ...mode: string[]): Promise<Comparison[]> {
  const script = [process.execPath, join(import.meta.dirname, 'compare.ts')];
  const words = [type, scratchDirectory(), '1', String(sequences), ...mode];
  const { stdout } = await execa('unshare', ['--mount', ...script, ...words], { lines: true });
  return stdout.map((line) => JSON.parse(line));
}

describe.each(['ext4', 'xfs'])('the model of a power loss, beside %s', (type) => {
  const options = nightlyIf(type === 'xfs');
  const skipReason = `this needs root, loop devices and mkfs.${type}`;
  const canRun = canMount && succeeds(`mkfs.${type}`, '-V');

  test('can leave whatever the real disk holds', { ...options, timeout: 60_000 + count * 2000 }, async ({ skip }) => {
    skip(!canRun, skipReason);
    const results = await compare(type, count);
    expect(results).toHaveLength(count);
    expect(results.flatMap(({ disagreement }) => disagreement ?? [])).toEqual([]);
    expect(results.filter(({ hasLost }) => hasLost).length).toBeGreaterThan(count / 2);
  });

  test('disagrees with each real loss if it takes everything for synced', options, async ({ skip }) => {
    skip(!canRun, skipReason);
    const losses = (await compare(type, 3, 'control')).filter(({ hasLost }) => hasLost);
    expect(losses).not.toEqual([]);
    for (const { disagreement } of losses) expect(disagreement).toBeDefined();
  });
});
