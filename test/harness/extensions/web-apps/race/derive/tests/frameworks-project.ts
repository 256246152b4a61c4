import { cpSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { afterAll, expect, onTestFinished } from 'vitest';
import { withHooks } from '../../../../../../../harness/extensions/web-apps/race/derive/tests/environment.ts';
import { HookServer } from '../../../../../../../harness/extensions/web-apps/race/derive/tests/hook-server.ts';
import type { Recorder } from '../../../../../../../harness/extensions/web-apps/race/derive/tests/recorder.ts';
import { temporaryStore } from '../../../../../../support/command-line.ts';

export async function listen() {
  const reported: object[] = [];
  const failure = new AbortController();
  const beginInProcess: Recorder['beginInProcess'] = async (test, _, context, environment) => (request, response) => {
    const bodies = `${request.body} ${response?.body}`.replaceAll(/\s/g, '');
    const cookie = response?.headers['set-cookie']?.[0]?.split(';')[0];
    reported.push({
      test,
      hasContext: context !== undefined,
      variable: environment?.SET_BY_TESTS,
      exchange: `${request.method} ${request.path} ${response?.status} ${cookie} ${bodies}`,
    });
  };
  const server = new HookServer({ beginInProcess, failure } as Recorder);
  onTestFinished(() => server.close());
  writeFileSync(server.logPath, '');
  return { socket: await server.listen(), log: server.logPath, reported, failure };
}

/** A copy of the test clients, for one test file. */
export function frameworksProject() {
  const directory = temporaryStore();
  afterAll(directory.remove);
  cpSync(join(import.meta.dirname, 'frameworks'), directory.path, { recursive: true });
  const run = execa({ cwd: directory.path, shell: true });

  async function expectReports(command: string, tests: readonly string[], hasContext = true) {
    const { socket, log, reported } = await listen();
    await run(command, { env: withHooks(command, {}, { socket, log }) });
    const exchange = 'POST /orders?page=2 201 session=1 {"sent":1}{"got":1}';
    expect(reported).toEqual(tests.map((test) => ({ test, hasContext, variable: 'yes', exchange })));
  }

  return { directory, run, expectReports };
}
