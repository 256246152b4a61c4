/**
 * Generates the manual's lists (systems, workloads, faults) between their two markers in a page, and the references
 * for the API, the command line and the system file. A test fails when they are out of date.
 *
 *     npx node test/docs/lists.ts
 */
import { execFileSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { models } from '../../checkers/index.ts';
import { properties } from '../../checkers/properties/catalogue.ts';
import { systemNamed, systemNames } from '../../harness/config/systems.ts';
import { operationNames, requiredOperations, workloads } from '../../harness/workloads/catalogue.ts';
import type { Workload } from '../../harness/workloads/workload.ts';
import { faultSummaries, partitionShapes, scenarioSummaries } from '../../nemesis/parse-nemesis.ts';
import { formOf, type OperationName, operationForms } from '../../system-under-test/define/operation-forms.ts';
import { commandLinePage } from './command-line-page.ts';
import { code, table } from './markdown.ts';
import { writeReference } from './reference.ts';
import { systemFilePage } from './system-file-page.ts';

const root = join(import.meta.dirname, '../..');

function operationsOf(workload: Workload): string {
  const needed = requiredOperations(workload);
  return operationNames(workload)
    .map((name) => `${code(name)}${needed.includes(name) ? '' : ' (optional)'}`)
    .join(', ');
}

const lists: Readonly<Record<string, () => string>> = {
  systems: () =>
    table(
      ['system', 'what'],
      systemNames()
        .map((name) => systemNamed(name))
        .map(({ name, summary }) => [code(name), summary]),
    ),
  workloads: () =>
    table(
      ['workload', 'what clients do, and what must hold', 'operations that a system needs', 'judged by'],
      workloads.map((workload) => [
        code(workload.name),
        workload.summary,
        operationsOf(workload),
        workload
          .checkers()
          .map(({ name }) => name)
          .join(', '),
      ]),
    ),
  operations: () =>
    table(
      ['operation', 'what it does', 'arguments', 'result'],
      Object.keys(operationForms).map((name) => {
        const { summary, arguments: known, gives = '' } = formOf(name as OperationName);
        return [code(name), summary, known.map(code).join(', '), gives];
      }),
    ),
  faults: () =>
    table(
      ['fault', 'what it does, with its variants'],
      faultSummaries.map(([name, summary]) => [code(name), summary]),
    ),
  partitions: () =>
    table(
      ['variant', 'which links are cut'],
      partitionShapes.map(({ name, summary }) => [code(`partition:${name}`), summary]),
    ),
  scenarios: () =>
    table(
      ['scenario', 'what happens, step by step'],
      scenarioSummaries.map(([name, summary]) => [code(name), summary]),
    ),
  models: () =>
    table(
      ['model', 'what'],
      [...models, ...properties].map(([name, { summary }]) => [code(name), summary]),
    ),
};

const marked = /<!-- list: ([\w-]+) -->[\s\S]*?<!-- end of the list -->/g;

/** Returns the page with its lists regenerated. */
export const withLists = (page: string): string =>
  page.replaceAll(marked, (_, name: string) => {
    const list = lists[name];
    if (list === undefined) throw new Error(`there is no list '${name}'; there are ${Object.keys(lists).join(', ')}`);
    return `<!-- list: ${name} -->\n${list()}\n<!-- end of the list -->`;
  });

export const pagesWithLists = (): readonly string[] =>
  execFileSync('git', ['grep', '--untracked', '-l', '<!-- list: ', '--', '*.md'], { cwd: root, encoding: 'utf8' })
    .trim()
    .split('\n')
    .map((page) => join(root, page));

export const generatedPages: readonly (readonly [path: string, generate: () => string | Promise<string>])[] = [
  [join(root, 'docs/reference/command-line.md'), commandLinePage],
  [join(root, 'docs/reference/system-file.md'), systemFilePage],
];

if (process.argv[1] === import.meta.filename) {
  for (const [page, generate] of generatedPages) writeFileSync(page, await generate());
  writeReference();
  for (const page of pagesWithLists()) writeFileSync(page, withLists(readFileSync(page, 'utf8')));
}
