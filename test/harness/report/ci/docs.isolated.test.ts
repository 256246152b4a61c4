import { execFile } from 'node:child_process';
import { chmodSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { afterAll, expect, test } from 'vitest';
import { parse } from 'yaml';
import { launcher, temporaryStore } from '../../../support/command-line.ts';
import { nightly } from '../../../support/nightly.ts';

const root = join(import.meta.dirname, '../../../..');
const page = readFileSync(join(root, 'docs/guide/ci.md'), 'utf8');
const [github, gitlab, kubernetes] = [...page.matchAll(/```yaml\n([\s\S]*?)```/g)].map(([, text]) => parse(text!));

const directory = temporaryStore();
afterAll(directory.remove);

/** A project directory in which `npx --no faultline` runs these sources. */
function machine(name: string): string {
  const project = join(directory.path, name);
  mkdirSync(join(project, 'bin'), { recursive: true });
  writeFileSync(
    join(project, 'bin/npx'),
    `#!/bin/sh\n[ "$1 $2" = '--no faultline' ] || exit 127\nshift 2\nexec '${process.execPath}' '${launcher}' "$@"\n`,
  );
  chmodSync(join(project, 'bin/npx'), 0o755);
  writeFileSync(
    join(project, 'nightly.yaml'),
    'workloads: set\nnemeses: [none, kill]\nenvironment: simulated\nnodes: 3\nrate: 50\ntime-limit: 2s\nbugs: ack-before-fsync\n',
  );
  return project;
}

/** Runs a command from the docs as a CI step would. Resolves to its exit code and output. */
async function step(project: string, line: string, variables: Record<string, string> = {}): Promise<[number, string]> {
  const env = { ...process.env, ...variables, PATH: `${join(project, 'bin')}:${process.env.PATH}` };
  try {
    const { stdout } = await promisify(execFile)('sh', ['-c', line], { cwd: project, env });
    return [0, stdout];
  } catch (error) {
    const { code, stdout } = error as { code: number; stdout: string };
    return [code, stdout];
  }
}

/** Substitutes GitHub Actions expressions. */
const withContext = (text: string, context: Readonly<Record<string, string>>): string =>
  text.replaceAll(/\$\{\{ (.*?) \}\}/g, (_, name: string) => {
    expect(Object.keys(context)).toContain(name);
    return context[name]!;
  });

const stepOf = (job: { steps: { run?: string }[] }): string =>
  job.steps.find(({ run }) => run?.startsWith('npx --no faultline'))!.run!;

/** Matches a result with both shards and no missing run. */
const isWhole = /^verdict {3}violation \(2 runs: 1 violation, 1 pass\)/m;

test('the GitHub Actions matrix runs one complete campaign', async () => {
  const { campaign, merge } = github.jobs;
  expect(campaign.strategy.matrix.shard).toEqual([1, 2, 3, 4, 5]);
  expect(merge.needs).toBe('campaign');
  const project = machine('github');
  const codes = await Promise.all(
    ['1', '2'].map(async (shard) => {
      const context = { 'matrix.shard': shard, 'strategy.job-total': '2', 'github.run_id': '1234' };
      const line = withContext(stepOf(campaign), context).replace('--for 1h', `--store shards/shard-${shard}`);
      const [code] = await step(project, line);
      return code;
    }),
  );
  expect(codes.sort()).toEqual([0, 1]);
  const [code, output] = await step(project, stepOf(merge));
  expect([code, output]).toEqual([1, expect.stringMatching(isWhole)]);
});

test('the GitLab jobs run one complete campaign', nightly, async () => {
  const { campaign, merge } = gitlab;
  const project = machine('gitlab');
  for (const node of ['1', '2']) {
    const variables = { CI_NODE_INDEX: node, CI_NODE_TOTAL: '2', CI_PIPELINE_ID: '1234' };
    await step(project, campaign.script[0], variables);
  }
  const [code, output] = await step(project, merge.script[0]);
  expect([code, output]).toEqual([1, expect.stringMatching(isWhole)]);
  expect(readFileSync(join(project, merge.artifacts.reports.junit), 'utf8')).toContain('<testsuites');
});

test('the pods of a Kubernetes indexed job run one complete campaign', nightly, async () => {
  const { completionMode, completions, template } = kubernetes.spec;
  expect([completionMode, completions]).toEqual(['Indexed', 5]);
  const [shell, flag, command] = template.spec.containers[0].command;
  expect([shell, flag]).toEqual(['sh', '-c']);
  const project = machine('kubernetes');
  const here = command.replaceAll('/shards/', 'shards/').replace('/5 ', '/2 ');
  for (const index of ['0', '1']) expect((await step(project, here, { JOB_COMPLETION_INDEX: index }))[0]).toBe(0);
  const merging = /`(npx --no faultline merge \/shards.*?)`/.exec(page)![1]!;
  const [code, output] = await step(project, merging.replace('/shards/', 'shards/'));
  expect([code, output]).toEqual([1, expect.stringMatching(isWhole)]);
});
