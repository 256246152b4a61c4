/**
 * The parts of the slow tests that a change to a file can break. Imports cannot tell that for the tests in real time,
 * since most of them start the whole CLI. Deliberately absent, and so affecting everything: `harness/support`,
 * `test/support`, `.ci` and the manifests.
 */
import { partOf } from './parts.ts';

const under = (directory: string, names: string): string[] =>
  names
    .trim()
    .split(/\s+/)
    .map((name) => `${directory}/${name}`);

const core = [
  'nemesis/',
  ...under('harness', 'api/ campaign/ cli/ client/ cluster/ config/ diagnosis/ network/ package/ processes/'),
  ...under('harness', 'report/ run/ schedule/ serve/ store/ workloads/'),
  ...under('harness/environments', 'catalogue.ts control/ local/ maelstrom/ simulated/'),
  ...under('system-under-test', 'catalogue.ts load-one.ts contract/ define/ kit/ reference/'),
];

/** What starts nodes, and what injects and measures their faults. */
const faults = [
  ...under('nemesis', 'actions/ cluster.ts confirm-hit.ts faults/ heal-all.ts'),
  ...under('harness', 'cluster/ network/ processes/ environments/control/ environments/local/'),
];

const races = [
  'harness/extensions/web-apps/checker/',
  ...under('harness', 'api/race campaign/races/ cli/race databases/ race/ report/race/ store/race'),
  ...under('system-under-test', 'contract/race define/application/ define/mock/ define/services.ts'),
];

/** Path prefixes. A file affects every part that has one of its prefixes. */
export const sourcesOfParts: Readonly<Record<string, readonly string[]>> = {
  core,
  checkers: ['checkers/', ...under('harness', 'cli/check/ in-process/')],
  simulator: under('harness', 'databases/services/ environments/simulated/ simulator/'),
  'plug-ins': [
    ...under('harness', 'cli/init/ cli/system client/ config/ environments/control/ system-check/ workloads/'),
    ...under('system-under-test', 'contract/ define/ plug-in/'),
  ],
  containers: [
    ...faults,
    '.dockerignore',
    'docker/',
    'harness/environments/tracer/',
    ...under('harness/environments', 'compose/ docker/ engine/'),
  ],
  tracer: [
    ...faults,
    ...under('harness', 'campaign/crash/ cli/crash config/crash config/traced run/crash/ run/tracing.ts tracer/'),
  ],
  applications: [
    ...races,
    ...under('harness', 'environments/compose/ environments/local/ processes/preload/ tracer/network/'),
  ],
  'remote-hosts': [
    ...under('nemesis', 'heal-all.ts journal.ts'),
    ...under('harness', 'campaign/queue/ campaign/work/ cli/clean cli/exit.ts cli/worker.ts run/heal-journal.ts'),
    ...under('harness', 'environments/control/ environments/external/ environments/ssh/ network/chains.ts'),
  ],
  package: ['examples/', '.clang-format', '.rubocop.yml', '.shellcheckrc', 'mypy.ini', 'ruff.toml'],
  // The tutorial runs campaigns and races, and shows their output.
  docs: [...core, ...races, 'docs/', 'examples/', 'ARCHITECTURE.md', 'CHANGELOG.md', 'CONTRIBUTING.md', 'README.md'],
};

/** Only the checks and the quick tests read these. */
export const withoutSlowTests: readonly string[] = [
  ...['.editorconfig', '.github/', 'LICENSE', 'biome.json', 'knip.jsonc'],
  ...under('test', 'bench/ layers.ts lint/'),
];

const isShipped = (path: string): boolean => /^(checkers|docker|harness|nemesis|system-under-test)\//.test(path);

/** Undefined if no rule names the path. */
export function partsAffectedBy(path: string): readonly string[] | undefined {
  const hasPrefix = (prefixes: readonly string[]): boolean => prefixes.some((prefix) => path.startsWith(prefix));
  if (path.endsWith('.test.ts') || hasPrefix(withoutSlowTests)) return [];
  if (path.startsWith('test/')) {
    // A test may compute the name of a fixture.
    const part = partOf(path);
    return part === undefined || path.startsWith('test/support/') ? undefined : [part];
  }
  const named = Object.keys(sourcesOfParts).filter((part) => hasPrefix(sourcesOfParts[part] ?? []));
  if (named.length === 0) return undefined;
  // Any source can break the bundle, its types or a linter.
  return isShipped(path) ? [...named, 'package'] : named;
}
