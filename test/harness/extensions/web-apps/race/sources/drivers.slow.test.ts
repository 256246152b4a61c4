import { symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, afterEach, describe, expect, test, vi } from 'vitest';
import { detailLines } from '../../../../../../harness/extensions/web-apps/report/text.ts';
import { root } from '../../../../../../harness/support/installation.ts';
import { temporaryStore } from '../../../../../support/command-line.ts';
import { nightly } from '../../../../../support/nightly.ts';
import { canRun } from '../suite/installed.ts';
import { groups } from '../suite/suite.ts';
import { MarkedProject } from './marked-project.ts';

const repository = temporaryStore();
afterAll(repository.remove);
afterEach(() => void vi.unstubAllEnvs());

const project = new MarkedProject(join(repository.path, 'api'));
symlinkSync(join(root, 'node_modules'), join(project.path, 'node_modules'));
project.write('../.git', '');
project.write(
  'lib/node_modules/framework/index.mjs',
  'export async function handle(pool, ...query) { await null; await pool.query(...query); }',
);

describe.runIf(canRun(groups['two-databases']!) && canRun(groups.django!))('a finding names the lines', () => {
  test('of pg, mysql2, ioredis and node-redis', async () => {
    vi.stubEnv('GITHUB_ACTIONS', 'true');
    const result = await project.race([process.execPath, 'drivers.mjs'], ['mysql', 'redis']);
    project.expectLines(result, 'drivers.mjs');
    for (const line of result.findings[0]!.lines) line.isConflicting = true;
    expect(detailLines(result)).toContain('  no source line for a statement from the library framework');
    expect(result.stderr.match(/(?<=^::error file=).*(?=,title=lost update)/gm)).toEqual([
      'api/serve.mjs,line=12',
      'api/serve.mjs,line=13',
    ]);
  });

  test('of an error that only concurrency causes, with its tags', async () => {
    vi.stubEnv('GITHUB_ACTIONS', 'true');
    const { noted, stderr } = await project.race([process.execPath, 'unique.mjs']);
    expect(stderr).toContain('::warning file=api/unique.mjs,line=12,');
    expect(noted![0]!.lines.find(({ tags }) => tags)!.tags).toEqual({ route: '/', token: '***' });
  });

  test('of Django, psycopg and redis-py', nightly, async () => {
    project.expectLines(await project.race(['/usr/bin/python3', 'django_app.py'], ['redis']), 'django_app.py');
  });
});
