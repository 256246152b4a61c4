/** The bytes that new processes can use. On macOS, most versions of Node omit the pages that the kernel can reclaim. */
export function availableMemory(): number {
  if (process.platform !== 'darwin') return process.availableMemory();
  // Not execa: `faultline check` loads this file, and must start quickly.
  const { spawnSync } = process.getBuiltinModule('node:child_process');
  const statistics = spawnSync('vm_stat', { encoding: 'utf8' }).stdout;
  return Math.max(process.availableMemory(), reclaimableBytes(statistics ?? ''));
}

/** Parses the output of vm_stat(1). 0 if it has another form. */
export function reclaimableBytes(statistics: string): number {
  const pageBytes = Number(/page size of (\d+) bytes/.exec(statistics)?.[1] ?? 0);
  const counts = [...statistics.matchAll(/^Pages (?:free|inactive|speculative|purgeable): +(\d+)/gm)];
  return counts.reduce((sum, [, pages]) => sum + Number(pages) * pageBytes, 0);
}
