import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { delimiter, join } from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import { Firewall } from '../../../../harness/environments/docker/inside/firewall.ts';

/** Replaces the iptables programs. Returns a function that reads the input of a backend. */
function withBackends(working: readonly string[]): (backend: string) => string {
  const directory = mkdtempSync(join(tmpdir(), 'faultline-iptables-'));
  for (const backend of ['nft', 'legacy']) {
    const input = join(directory, backend);
    writeFileSync(input, '');
    const script = working.includes(backend) ? `cat >> '${input}'` : `echo 'no ${backend} here' >&2; exit 1`;
    for (const tool of ['save', 'restore'])
      writeFileSync(join(directory, `iptables-${backend}-${tool}`), `#!/bin/sh\n${script}\n`, { mode: 0o755 });
  }
  vi.stubEnv('PATH', `${directory}${delimiter}${process.env.PATH}`);
  onTestFinished(() => {
    vi.unstubAllEnvs();
    rmSync(directory, { recursive: true });
  });
  return (backend) => readFileSync(join(directory, backend), 'utf8');
}

test.each([
  [['nft', 'legacy'], 'nft', 'legacy'],
  [['legacy'], 'legacy', 'nft'],
])('if %j work, the rules go to %s', async (working, used, unused) => {
  const inputOf = withBackends(working);
  const firewall = new Firewall();
  await firewall.open();
  await firewall.dropFrom(['192.0.2.7'], 7000);
  expect(inputOf(used).match(/-I INPUT -j FAULTLINE-INPUT/g)).toHaveLength(1);
  expect(inputOf(used)).toContain('-A FAULTLINE-INPUT -s 192.0.2.7 -p tcp --dport 7000 -j DROP');
  expect(inputOf(unused)).toBe('');
});

test('if no backend works, the error has the output of both', async () => {
  withBackends([]);
  await expect(new Firewall().open()).rejects.toThrow(/no nft here.*no legacy here/);
});
