import { expect, onTestFinished, test, vi } from 'vitest';
import { reclaimableBytes } from '../../../harness/support/available-memory.ts';
import { killOrphans, signal } from '../../../harness/support/process-table.ts';

test('pages that macOS can reclaim count as available', () => {
  const pages = { free: 1, active: 20, inactive: 300, speculative: 4000, 'wired down': 50_000, purgeable: 600_000 };
  const lines = Object.entries(pages).map(([name, count]) => `Pages ${name}:      ${count}.`);
  const output = ['Mach Virtual Memory Statistics: (page size of 16384 bytes)', ...lines].join('\n');
  expect([reclaimableBytes(output), reclaimableBytes('')]).toEqual([604_301 * 16_384, 0]);
});

test('EPERM is no error for a group of zombies, but still is for a process', () => {
  const kill = vi.spyOn(process, 'kill').mockImplementation(() => {
    throw Object.assign(new Error('kill EPERM'), { code: 'EPERM' });
  });
  onTestFinished(() => kill.mockRestore());
  expect(killOrphans(2 ** 30)).toBe(false);
  expect(() => signal(2 ** 30, 'SIGCONT')).toThrow('EPERM');
});
