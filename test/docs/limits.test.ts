import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { runInNewContext } from 'node:vm';
import { expect, test } from 'vitest';
import { maxHeaderBytes } from '../../harness/client/http-transport.ts';
import { logLimit } from '../../harness/environments/cluster/log-limit.ts';
import { durationMs, sizeBytes } from '../../harness/support/units.ts';

const read = (path: string): string => readFileSync(join(import.meta.dirname, '../..', path), 'utf8');

function captured(path: string, pattern: RegExp): string {
  const found = pattern.exec(read(path))?.[1];
  if (found === undefined) throw new Error(`${path} does not contain ${pattern}`);
  return found;
}

/** Most limits are private to their module, so their arithmetic is evaluated from the source text. */
const evaluated = (path: string, pattern: RegExp): number => runInNewContext(captured(path, pattern));
const constant = (path: string, name: string): number => evaluated(path, new RegExp(`const ${name} = ([^;]+);`));
const checkDefault = (option: string): string =>
  captured('harness/cli/check/check.ts', new RegExp(`'${option}', \\{[^}]*default: '(\\w+)'`));

const inSource = (): Record<string, number> => ({
  nodes: constant('system-under-test/contract/nodes.ts', 'maxClusterSize'),
  'Maelstrom nodes': constant('harness/run/plan.ts', 'maxStdioNodes'),
  clients: constant('harness/support/units.ts', 'maxClients'),
  rate: constant('harness/run/plan.ts', 'maxRate'),
  duration: constant('harness/run/plan.ts', 'maxTimeLimitMs'),
  seed: evaluated('harness/run/plan.ts', /'--seed', 0, ([\w.]+)\)/),
  'campaign size': constant('harness/campaign/planning/campaign-file.ts', 'maxCampaignRuns'),
  '`repeat` in a campaign file': evaluated('harness/campaign/planning/campaign-file.ts', /repeat: .*\.max\((\w+)\)/),
  '`jobs` in a campaign file': evaluated('harness/campaign/planning/campaign-file.ts', /jobs: .*\.max\((\w+)\)/),
  shards: constant('harness/campaign/planning/shard.ts', 'maxShards'),
  'memory of a simulated node': constant(
    'harness/extensions/simulation/simulator/runtime/memory-limit.ts',
    'maxNodeBytes',
  ),
  'one callback of a simulated node': constant(
    'harness/extensions/simulation/simulator/runtime/runtime.ts',
    'defaultCallbackTimeoutMs',
  ),
  'time for `setUp`': constant('harness/run/phases/set-up.ts', 'setUpLimitMs'),
  'time to make up for missing evidence': constant('harness/run/drivers/missing-evidence.ts', 'maxMakeUpMs'),
  'wait without an improvement': constant('harness/run/phases/recovery-timeout.ts', 'usualQuietMs'),
  "block of a run's process": 1000 * constant('harness/run/jobs/run-watchdog.ts', 'maxSilentSeconds'),
  'time for a request of an application': evaluated(
    'harness/extensions/web-apps/load/requests-workload.ts',
    /timeoutMs: (\w+)/,
  ),
  'time for an invariant': constant('harness/extensions/web-apps/load/invariant-checks.ts', 'timeoutMs'),
  "rows of an invariant's query": constant('harness/environments/services/drivers/rows.ts', 'maxRows'),
  'requests in a recording': constant(
    'harness/extensions/web-apps/race/derive/record/recording.ts',
    'maxRecordedRequests',
  ),
  'body in a recording': constant(
    'harness/extensions/web-apps/race/derive/record/recording.ts',
    'maxRecordedBodyBytes',
  ),
  'nesting in a recording': constant('system-under-test/contract/nesting.ts', 'maxNesting'),
  'carried values in a recorded request': constant(
    'harness/extensions/web-apps/race/derive/script/request-writer.ts',
    'maxReferences',
  ),
  'partners of a recorded request': constant(
    'harness/extensions/web-apps/race/derive/choose/candidates.ts',
    'maxPartners',
  ),
  'time to shut down after an uncaught error': constant('harness/cli/exit.ts', 'shutdownLimitMs'),
  'time to check a run': evaluated('harness/run/check-run.ts', /checkLimits = \{ timeMs: (\w+)/),
  'memory to check a run': evaluated('harness/run/check-run.ts', /checkLimits = .*memoryBytes: ([^}]+)/),
  'attempts at a job': constant('harness/extensions/fleets/protocol.ts', 'maxAttempts'),
  'time to collect a result': 1000 * constant('harness/extensions/fleets/protocol.ts', 'keepSeconds'),
  'options or bugs of a job': constant('harness/extensions/fleets/admission.ts', 'maxItems'),
  'compressed evidence': evaluated('harness/extensions/fleets/evidence-files.ts', /maxEvidence.*compressed: ([^,]+)/),
  'uncompressed evidence': evaluated('harness/extensions/fleets/evidence-files.ts', /maxEvidence.*plain: ([^}]+)/),
  'files of evidence': constant('harness/extensions/fleets/evidence-files.ts', 'maxFiles'),
  'files in a project': evaluated('harness/config/code/source-digest.ts', /defaultLimits.*entries: (\w+)/),
  'source code in a project': evaluated('harness/config/code/source-digest.ts', /defaultLimits.*bytes: ([^}]+)/),
  'HTTP response headers': maxHeaderBytes,
  'HTTP response size': constant('harness/client/response-body.ts', 'maxResponseBytes'),
  'HTTP response nesting': constant('system-under-test/contract/nesting.ts', 'maxNesting'),
  'client program line': constant('harness/config/client-program.ts', 'maxLineBytes'),
  'line from a Maelstrom node': constant('harness/extensions/maelstrom/environment/node-output.ts', 'maxLineLength'),
  'unread input of a Maelstrom node': constant(
    'harness/extensions/maelstrom/environment/local-host.ts',
    'maxUnreadBytes',
  ),
  'log size': logLimit.maxBytes,
  'log head': logLimit.headBytes,
  'log tail': logLimit.tailBytes,
  'log line length in a report': constant('harness/report/logs/read-logs.ts', 'maxLineLength'),
  'value nesting': constant('checkers/history/event.ts', 'MAX_DEPTH'),
  'EDN nesting': constant('checkers/history/formats/edn-reader.ts', 'MAX_DEPTH'),
  'event size': constant('checkers/history/formats/jsonl.ts', 'maxEventLength'),
  'CSV row size': constant('checkers/history/formats/csv-reader.ts', 'maxRowLength'),
  'CSV header position': constant('checkers/history/formats/csv-header.ts', 'maxHeaderLine'),
  'process and event numbers': constant('checkers/history/event.ts', 'MAX_EVENT_NUMBER'),
  'time for `check`': durationMs(checkDefault('time-limit'), 'default'),
  'memory for `check`': sizeBytes(checkDefault('memory-limit'), 'default'),
  'text file size': constant('harness/support/text-file.ts', 'maxTextFileBytes'),
  'YAML size': constant('system-under-test/define/yaml/located-yaml.ts', 'maxYamlLength'),
  'YAML nesting': constant('system-under-test/define/yaml/located-yaml.ts', 'maxYamlDepth'),
  'YAML aliases': constant('system-under-test/define/yaml/located-yaml.ts', 'maxAliasExpansions'),
});

const units: Readonly<Record<string, number>> = { MiB: 2 ** 20, seconds: 1000, days: 86_400_000 };

test('docs/reference/limits.md gives the values that the source has', () => {
  const rows = read('docs/reference/limits.md').matchAll(/^\| (?!limit \|)([^|(]+?)(?: \([^|]*)? \| ([^ |]+) ?(\w*)/gm);
  const onPage = [...rows].map(([, name, value, unit]) => [
    name,
    Number(value!.replaceAll(',', '')) * (units[unit!] ?? 1),
  ]);
  expect(Object.fromEntries(onPage)).toEqual(inSource());
});
