import { execFileSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { startingConfig } from '../../../harness/config/starting-config.ts';
import { operationNames, workloadNamed } from '../../../harness/workloads/catalogue.ts';
import type { OperationName } from '../../../system-under-test/define/operation-forms.ts';
import { pages } from '../../docs/reference.ts';

const root = join(import.meta.dirname, '../../..');

const examplesOf = (page: string): string[] =>
  [...readFileSync(join(root, page), 'utf8').matchAll(/```ts\n([\s\S]*?)```/g)].map((match) => match[1]!);

test('the examples of the manual, and the output of init, have no type errors', () => {
  // Without `paths`, the examples get the package's declarations, and the sources need not be checked again.
  execFileSync(process.execPath, ['harness/package/build.ts'], { cwd: root });
  const folder = mkdtempSync(join(root, '.types-'));
  try {
    const examples = [
      ...examplesOf('docs/guide/typescript.md'),
      ...examplesOf('docs/reference/config-files.md'),
      ...examplesOf('docs/guide/custom-workloads.md'),
      ...examplesOf('docs/guide/roles.md'),
    ];
    for (const { path } of pages) examples.push(...examplesOf(path).filter((code) => code.startsWith('import ')));
    expect(examples.length).toBeGreaterThan(3);
    for (const workload of ['register', 'set', 'lock', 'append', 'fenced-lock', 'watch'])
      examples.push(startingConfig(operationNames(workloadNamed(workload)) as readonly OperationName[], workload));
    for (const [at, example] of examples.entries())
      writeFileSync(join(folder, `example-${at}.ts`), example.replace("'../store.ts'", "'./store.ts'"));
    writeFileSync(join(folder, 'store.ts'), examples[0]!.replace('const store', 'export const store'));
    const compilerOptions = { noUnusedLocals: false, paths: {} };
    const options = { extends: '../tsconfig.json', compilerOptions, include: ['*.ts'] };
    writeFileSync(join(folder, 'tsconfig.json'), JSON.stringify(options));
    let complaints = '';
    try {
      execFileSync(join(root, 'node_modules/.bin/tsc'), ['--noEmit', '-p', folder], { cwd: root, encoding: 'utf8' });
    } catch (error) {
      complaints = (error as { readonly stdout: string }).stdout;
    }
    expect(complaints).toBe('');
  } finally {
    rmSync(folder, { recursive: true });
  }
});
