import { spawnSync } from 'node:child_process';
import { expect, test } from 'vitest';
import { faultline } from '../../support/command-line.ts';

// MinIO verifies the signatures.
test.for([
  ['etcd', 'etcd-revisions.yaml'],
  ['minio', 's3.yaml'],
])('conditions on the versions of %s work', async ([program, file], { skip }) => {
  skip(spawnSync('sh', ['-c', `command -v ${program}`]).status !== 0, `${program} is not on the PATH`);
  const { code, stdout } = await faultline('system', 'check', `examples/conditions/${file}`);
  expect(code, stdout).toBe(0);
  expect(stdout).toMatch(/^ok +a compare-and-set succeeds if the value matches/m);
});
