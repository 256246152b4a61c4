/** The environment of a test command: that of the application, with the tests' own ways to the run's databases. */
import { preloadVariables } from '../../../../../environments/processes/preload/preload.ts';
import { testAliasesOf } from '../../application/race-variables.ts';
import { hooks as applicationHooks } from '../../attribution/hooked-system.ts';
import type { Launch } from '../../scope/written-files.ts';

export const hooks = {
  node: 'harness/extensions/web-apps/race/derive/tests/hooks/node.cjs',
  python: 'harness/extensions/web-apps/race/derive/tests/hooks/python.py',
  ruby: 'harness/extensions/web-apps/race/derive/tests/hooks/faultline_recorder.rb',
};

/** The test runner chooses the mode, and the shell the programs. */
const notPassed = /^((NODE|RAILS|RACK|APP|FLASK)_ENV|DJANGO_SETTINGS_MODULE|NODE_OPTIONS|PATH|HOME|USER|TMPDIR)$/;

/** These runners give each worker its own database. */
const oneWorker = { PARALLEL_WORKERS: '1', DJANGO_TEST_PROCESSES: '1', PYTEST_XDIST_AUTO_NUM_WORKERS: '1' };

export const serializingFlags =
  'Jest --runInBand, Vitest --no-file-parallelism, node --test-concurrency=1, pytest -n 0, or Mocha and Django without --parallel';

/** `ports` are by role. */
export function applicationVariables(launch: Launch, ports: ReadonlyMap<string, number>): Record<string, string> {
  const replaced = new Map(
    Array.from(ports, ([role, port]) => [launch.dependencies?.[role]?.[0]?.split(':')[1], port]),
  );
  const variables: Record<string, string> = {};
  for (const [name, value] of Object.entries(launch.command.environment ?? {})) {
    if (notPassed.test(name) || value === String(launch.clientPort)) continue;
    variables[name] = value.replaceAll(/\b\d+\b/g, (port) => String(replaced.get(port) ?? port));
    if (variables[name] !== value) for (const alias of testAliasesOf(name)) variables[alias] ??= variables[name];
  }
  return variables;
}

/** The tests also get the application's hooks, which name the request of each statement in the file `log`. */
export function withHooks(
  command: string,
  environment: Record<string, string>,
  { socket, log }: { readonly socket: string; readonly log: string },
): Record<string, string> {
  const words = [command];
  const recording = { ...environment, ...preloadVariables(hooks, { words, environment }) };
  const attributing = preloadVariables(applicationHooks, { words, environment: recording });
  return { ...oneWorker, ...recording, ...attributing, FAULTLINE_RECORDER: socket, FAULTLINE_CALL_LOG: log };
}
