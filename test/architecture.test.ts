import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { servers } from '../harness/environments/services/catalogue.ts';
import { layers } from './layers.ts';
import { extensionNames } from './support/parts.ts';

/** Checks the import layers, and that only listed files use real time, randomness and I/O. */
const root = join(import.meta.dirname, '..');
const folders = ['checkers', 'nemesis', 'system-under-test', 'harness'] as const;

/** Packages that only these files may import, because they talk to processes and container engines. */
const restrictedPackages: Record<string, RegExp> = {
  execa: /^harness\/(environments|extensions|campaign|findings|cli|config|support|package|run\/jobs)\//,
  dockerode: /^harness\/environments\/(compose|docker|engine)\//,
};

/** The files that may use real time, randomness, files and sockets. All others receive them as arguments. */
const impureFiles: readonly RegExp[] = [
  /^system-under-test\/kit\/(world\/|node\/(run|http)\.ts$)/,
  // Reads the certificates that a definition names.
  /^system-under-test\/define\/define-system\.ts$/,
  // The process of a mock.
  /\/mock\/(journal|main|server|webhooks)\.ts$/,
  // A non-blocking check with resource limits needs the clock, memory gauges and threads. The algorithms in the rest of
  // checkers receive them as arguments.
  /^checkers\/parallel\//,
  /^harness\/(api|campaign|cli|config|environments|extensions|findings|package|report|store|support)\//,
  /^harness\/client\/(connector|http-transport|open-connections|open-stream|websocket)\.ts$/,
  /^harness\/run\/(follow|jobs)\//,
  /^harness\/run\/companions\/store\.ts$/,
  /^harness\/run\/(.*\/)?(attempt|host-gauges|run-trial|history-file|stored-run|run-progress|interruptible-check|try-faults|untraced-start)\.ts$/,
  /^harness\/run\/violation\/(held-data|start-log|violation-recorder)\.ts$/,
];

/** The exceptions to `impureFiles`. */
const pureFiles: readonly RegExp[] = [
  /^harness\/(campaign|findings|run)\/(.*\/)?(combine|accepted-doubts)\.ts$/,
  /^harness\/store\/(schedule\/|(run-)?doubts\.ts$)/,
  /^harness\/environments\/cluster\/durability\.ts$/,
  /^harness\/support\/(time|random|units|format|errors|exit-codes)\.ts$/,
  /^harness\/extensions\/[\w-]+\/(checker|observer|system|workloads)\/(?!mock\/)/,
  /^harness\/extensions\/crash-points\/run\//,
  /^harness\/extensions\/in-process\//,
  // The scheduler and the search receive their time. The order runner needs the wall clock to recognize timestamps in rows.
  /\/web-apps\/race\/\w+\/(background|decide|execution|interleavings|invariants|oracle|race-attempt|race-time|serial-orders|traffic)\.ts$/,
];

/** The lists of what extensions add, and their type. The core imports these, and the extensions import the core. */
const isList = (file: string): boolean => dirname(file) === 'harness/extensions';

/** Every command loads each extension's entry point, with all that it imports statically. */
const maxLinesOfEntryPoint = 600;

/** Any layer may import this file, so that one parser keeps the numbers of JSON exact. It imports nothing. */
const sharedFile = 'checkers/history/tables/exact-number.ts';

/** Files that may import each other in a cycle, and why. */
const allowedCycles: readonly RegExp[] = [
  // The parts of a consensus protocol take the state of the whole node, and call each other as in the protocol's paper.
  /^system-under-test\/kit\/consensus\//,
  // Each rule that a planted bug can replace takes the types of the part that calls it.
  /^system-under-test\/kit\/service\//,
  // The check of a service takes a type that is inferred from the schema which calls the check, and so do added fields.
  /^system-under-test\/define\/(services|system-fields|validate-definition)\.ts$/,
  // The state of a run holds its driver and its observers, whose methods take that state.
  /^harness\/run\/(driver|observer|run-state)\.ts$/,
  // The table of classes applies reductions that look ahead by that table, and a search refutes with smaller searches.
  /^checkers\/linearizability\/search\//,
];

const banned: readonly { readonly what: string; readonly pattern: RegExp }[] = [
  { what: 'Date.now', pattern: /\bDate\.now\b/ },
  { what: 'new Date()', pattern: /\bnew Date\(\)/ },
  { what: 'Math.random', pattern: /\bMath\.random\b/ },
  { what: 'performance', pattern: /\bperformance\.(now|timeOrigin)\b/ },
  { what: 'hrtime', pattern: /\bhrtime\b/ },
  { what: 'a timer', pattern: /\b(setTimeout|setInterval|setImmediate)\b/ },
  { what: 'fetch', pattern: /(?<![.\w])fetch\(/ },
  {
    what: 'a module of the outside world',
    pattern:
      /from '(node:)?(fs|fs\/promises|net|http|https|dgram|dns|child_process|timers|timers\/promises|worker_threads|cluster|os|undici)'/,
  },
  {
    what: 'chance from crypto',
    pattern: /\b(randomBytes|randomUUID|getRandomValues|crypto\.randomInt)\b|\brandomInt\b.*crypto'/,
  },
];

const files = folders.flatMap((folder) => sources(folder));

const databaseNames = Object.keys(servers).join('|');
const inDatabase = new RegExp(`/(${databaseNames})/`);
/** The core starts the databases, and an extension may add code for each. */
const sharedByDatabases = files.filter(
  (file) => /^harness\/(environments\/services|extensions\/[^/]+\/databases)\//.test(file) && !inDatabase.test(file),
);

describe('the architecture', () => {
  test('every directory has source files', () => {
    for (const folder of folders)
      expect(files.filter((file) => file.startsWith(`${folder}/`)).length).toBeGreaterThan(3);
  });

  test('imports follow the layers', () => {
    expect(files.flatMap((file) => wrongImports(file, read(file)))).toEqual([]);
  });

  test("only an environment's own directory compares its name", () => {
    const names = 'compose|docker|external|local|simulated|ssh';
    const homeOf = (name?: string) => (name === 'simulated' ? 'extensions/simulation' : `environments/${name}`);
    const comparison = new RegExp(`(?:[!=]==|case) '(${names})'`, 'g');
    const strays = files
      .filter((file) => file.startsWith('harness/'))
      .flatMap((file) => [...read(file).matchAll(comparison)].map(([, name]) => ({ file, name })))
      .filter(({ file, name }) => !file.startsWith(`harness/${homeOf(name)}/`));
    expect(strays).toEqual([]);
  });

  test("the shared code of the databases reaches a database's directory only through the catalogue", () => {
    const importers = sharedByDatabases.filter((file) =>
      resolved(file, imports(read(file))).some((to) => inDatabase.test(to)),
    );
    expect(new Set(importers.map((file) => basename(file)))).toEqual(new Set(['catalogue.ts']));
  });

  test('in the shared code of the databases, only the SQL reader compares the name of one', () => {
    const comparison = new RegExp(`(?:[!=]==|case) '(${databaseNames})'|servers\\.(${databaseNames})`);
    expect(sharedByDatabases.filter((file) => comparison.test(read(file)) && !/\/sql[/-]/.test(file))).toEqual([]);
  });

  test('every entry has a layer, and every layer exists', () => {
    for (const [folder, row] of Object.entries(layers).filter(([folder, row]) => folder !== '.' && row !== '*'))
      expect(readdirSync(join(root, folder)).sort(), folder).toEqual(row.split(/[ |&]/).sort());
  });

  test('only the listed files import each other in a cycle, even for types or lazily, unless through a list of extensions', () => {
    const graph = files
      .filter((file) => !isList(file))
      .map((file) => [file, resolved(file, imports(read(file)))] as const);
    expect(graph.flatMap(([, targets]) => targets).length).toBeGreaterThan(500);
    const cycles = cyclesIn(new Map(graph));
    const allows = (allowed: RegExp, cycle: readonly string[]) => cycle.every((file) => allowed.test(file));
    expect(cycles.filter((cycle) => !allowedCycles.some((allowed) => allows(allowed, cycle)))).toEqual([]);
    expect(allowedCycles.filter((allowed) => !cycles.some((cycle) => allows(allowed, cycle)))).toEqual([]);
  });

  test('tests are in folders that mirror the source', () => {
    const tests = sources('test').filter((file) => file.endsWith('.test.ts') && !/^test\/(docs\/|[^/]+$)/.test(file));
    const mirrored = (file: string) => /^test\/((?:harness\/extensions|[^/]+)(?:\/[^/]+)?)/.exec(dirname(file))![1]!;
    expect(tests.filter((file) => !['', '.ts'].some((end) => existsSync(join(root, mirrored(file) + end))))).toEqual(
      [],
    );
  });

  test('vitest retries no test, since that could hide a false violation: see support/retry.ts', () => {
    const all = [...sources('test'), ...sources('examples', /\.test\.ts$/), 'vitest.config.ts', 'package.json'];
    expect(all.filter((file) => /[{,]\s*retry *:|-[-]retry/.test(read(file)))).toEqual([]);
  });

  test('restricted packages are imported only by the listed files', () => {
    expect(files.flatMap((file) => wrongPackages(file, read(file)))).toEqual([]);
  });

  test('child processes start through execa, or a comment says why not', () => {
    const scripts = folders.flatMap((folder) => sources(folder, /\.(tsx?|m?js)$/));
    const starts =
      /^import (?!type )[^;]*'(node:)?child_process'|(await import|require|getBuiltinModule)\('(node:)?child_process'/m;
    const withoutExeca = scripts.filter((file) => starts.test(read(file)));
    expect(withoutExeca).toContain('harness/cli/faultline.js');
    expect(withoutExeca.filter((file) => !read(file).includes('// Not execa: '))).toEqual([]);
  });

  test('only the table of client errors says which are definite', () => {
    // Planted bugs may lie about it.
    const honest = files.filter((file) => /^(harness|system-under-test)\//.test(file) && !/\/bugs[/.]/.test(file));
    const decides = (file: string) =>
      /\bdefinite: (?!boolean|\{)|'unknown-operation'/.test(read(file).replaceAll(/\/\*[\s\S]*?\*\//g, ''));
    expect(honest.filter(decides)).toEqual(['system-under-test/contract/client-errors.ts']);
  });

  test('only the listed files use real time, randomness, files and sockets', () => {
    expect(files.flatMap((file) => leaks(file, read(file)))).toEqual([]);
    expect([...impureFiles, ...pureFiles].filter((rule) => !files.some((file) => rule.test(file)))).toEqual([]);
  });
});

describe('the extensions', () => {
  test('are reached only through their lists, and by each other through their entry points', () => {
    expect(files.flatMap((file) => crossings(file, read(file)))).toEqual([]);
  });

  test.each(extensionNames)('%s has a README, and a line in a list', (name) => {
    expect(existsSync(join(root, `harness/extensions/${name}/README.md`))).toBe(true);
    expect(files.filter(isList).map(read).join()).toContain(`'./${name}/`);
  });

  const entryPoints = files.filter((file) => /^harness\/extensions\/[^/]+\/index\.ts$/.test(file));

  test.each(entryPoints)('%s loads little, and no list', (entryPoint) => {
    const loaded = new Set([entryPoint]);
    // The loop also visits the files that it adds.
    for (const file of loaded) for (const target of resolved(file, staticImports(read(file)))) loaded.add(target);
    expect([...loaded].filter(isList)).toEqual([]);
    const lines = [...loaded].flatMap((file) => read(file).split('\n')).length;
    expect(lines, [...loaded].join('\n')).toBeLessThanOrEqual(maxLinesOfEntryPoint);
  });
});

describe('these tests can fail', () => {
  test.each([
    ['checkers/models/register.ts', '../../harness/run/run.ts', 1],
    ['nemesis/faults/kill.ts', '../../system-under-test/catalogue.ts', 1],
    ['harness/store/layout.ts', '../report/html.ts', 1],
    ['system-under-test/reference/saga/main.ts', '../tcc/rules.ts', 1],
    ['system-under-test/define/yaml/format.ts', '../../reference/raft-kv/system.ts', 1],
    ['harness/run/run.ts', '../../checkers/verdict.ts', 0],
    ['harness/run/run.ts', './load.ts', 0],
  ])('%s importing %s is wrong %i times', (file, path, count) => {
    expect(wrongImports(file, `import type { X } from '${path}';`)).toHaveLength(count);
  });

  test.each([
    ['harness/run/run.ts', "import { x } from '../extensions/index.ts';", 0],
    ['harness/run/run.ts', "import type { X } from '../extensions/extension.ts';", 0],
    ['harness/run/run.ts', "import { x } from '../extensions/extension.ts';", 1],
    ['harness/run/run.ts', "import { x } from '../extensions/list.ts';", 1],
    ['harness/run/run.ts', "import type { X } from '../extensions/one/index.ts';", 1],
    ['harness/run/run.ts', "await import('../extensions/one/file.ts');", 1],
    ['harness/run/run.ts', "new URL('../extensions/one/program.ts', import.meta.url);", 1],
    ['harness/run/run.ts', "export * from '../extensions/api.ts';", 1],
    ['harness/api/index.ts', "export * from '../extensions/api.ts';", 0],
    ['harness/extensions/one/file.ts', "import { x } from './other/file.ts';", 0],
    ['harness/extensions/one/file.ts', "import { x } from '../two/index.ts';", 0],
    ['harness/extensions/one/file.ts', "import { x } from '../two/file.ts';", 1],
    ['harness/extensions/extension.ts', "import type { X } from './one/index.ts';", 1],
  ])('in %s, %s crosses a boundary %i times', (file, source, count) => {
    expect(crossings(file, source)).toHaveLength(count);
  });

  test('a cycle is found, with every file that is part of it', () => {
    const graph = { a: ['b', 'd', 'e'], b: ['c'], c: ['a'], d: [], e: ['b'], f: ['a'] };
    expect(cyclesIn(new Map(Object.entries(graph)))).toEqual([['a', 'b', 'c', 'e']]);
  });

  test('execa in the wrong place is detected', () => {
    expect(wrongPackages('harness/run/run.ts', "import { execa } from 'execa';")).toHaveLength(1);
    expect(wrongPackages('harness/environments/local/node.ts', "import { execa } from 'execa';")).toEqual([]);
  });

  test.each([
    'const t = Date.now();',
    'const r = Math.random();',
    'setTimeout(run, 5);',
    "import { readFileSync } from 'node:fs';",
    'const t = performance.now();',
  ])('%s is detected in the core', (line) => {
    expect(leaks('system-under-test/kit/consensus/raft/step.ts', line)).toHaveLength(1);
  });

  test('a comment that mentions time is not a leak', () => {
    expect(
      leaks('system-under-test/kit/consensus/raft/step.ts', '// Date.now() would be wrong here\n/* Math.random */'),
    ).toEqual([]);
  });
});

function sources(folder: string, suffix = /\.tsx?$/): string[] {
  return readdirSync(join(root, folder), { recursive: true, encoding: 'utf8' })
    .map((file) => `${folder}/${file.replaceAll('\\', '/')}`)
    .filter((file) => suffix.test(file) && !file.includes('/node_modules/'));
}

const read = (file: string): string => readFileSync(join(root, file), 'utf8');

const imports = (source: string): string[] =>
  [...source.matchAll(/(?:from|import)\s*\(?\s*'([^']+)'/g)].map((match) => match[1]!);

/** With `verbatimModuleSyntax`, only `import type` and `export type` load nothing. */
const staticImports = (source: string): string[] =>
  [...source.matchAll(/^(?:import|export) (?!type )(?:[^;']* from )?'([^']+)';/gm)].map((match) => match[1]!);

const resolved = (file: string, paths: readonly string[]): string[] =>
  paths.filter((path) => path.startsWith('.')).map((path) => join(dirname(file), path));

const extensionOf = (file: string): string | undefined => /^harness\/extensions\/([^/]+)\//.exec(file)?.[1];

/** The imports that would break if an extension's directory and its lines in the lists were deleted. */
function crossings(file: string, source: string): string[] {
  const isAllowed = (target: string): boolean => {
    const extension = extensionOf(target);
    if (isList(file)) return extension === undefined || !/\/(extension|index)\.ts$/.test(file);
    if (extension !== undefined && extensionOf(file) !== undefined)
      return extension === extensionOf(file) || target === `harness/extensions/${extension}/index.ts`;
    if (target === 'harness/extensions/extension.ts') return !resolved(file, staticImports(source)).includes(target);
    if (target === 'harness/extensions/api.ts') return file.startsWith('harness/api/');
    return isList(target) && target !== 'harness/extensions/list.ts';
  };
  const programs = [...source.matchAll(/new URL\('([^']+)'/g)].map((match) => match[1]!);
  return resolved(file, [...imports(source), ...programs])
    .filter((target) => target.startsWith('harness/extensions/') && !isAllowed(target))
    .map((target) => `${file} imports ${target}`);
}

/** An import is checked in the deepest directory that contains both files. */
function wrongImports(file: string, source: string): string[] {
  const from = file.split('/');
  const isWrong = (target: string): boolean => {
    const to = target.split('/');
    const depth = from.findIndex((part, at) => part !== to[at]);
    const row = layers[from.slice(0, depth).join('/') || '.']?.split(' ');
    const rank = (entry: string) => row!.findIndex((layer) => layer.split(/[|&]/).includes(entry));
    if (row === undefined || depth < 0) return false;
    const importer = rank(from[depth]!);
    const imported = rank(to[depth]!);
    return imported < importer || (imported === importer && !row[importer]?.includes('&'));
  };
  const code = source.replaceAll(/\/\*[\s\S]*?\*\//g, '');
  // `crossings` checks how the harness reaches its extensions.
  const isExempt = (target: string): boolean =>
    target === sharedFile ||
    (from[0] === 'harness' && from[1] !== 'extensions' && target.startsWith('harness/extensions/'));
  return resolved(file, imports(code))
    .filter((target) => !isExempt(target) && isWrong(target))
    .map((target) => `${file} imports ${target}`);
}

/** The groups of several files that can all reach each other: Tarjan's strongly connected components. */
function cyclesIn(graph: ReadonlyMap<string, readonly string[]>): string[][] {
  const cycles: string[][] = [];
  const stack: string[] = [];
  const seen = new Set<string>();
  /** Returns the lowest position on the stack that the file can reach. */
  const visit = (file: string): number => {
    if (seen.has(file)) return stack.includes(file) ? stack.indexOf(file) : Number.POSITIVE_INFINITY;
    seen.add(file);
    const at = stack.push(file) - 1;
    const lowest = Math.min(...(graph.get(file) ?? []).map(visit));
    if (lowest < at) return lowest;
    const group = stack.splice(at);
    if (group.length > 1) cycles.push(group);
    return Number.POSITIVE_INFINITY;
  };
  for (const file of graph.keys()) visit(file);
  return cycles;
}

function wrongPackages(file: string, source: string): string[] {
  return imports(source)
    .filter((name) => restrictedPackages[name] !== undefined && !restrictedPackages[name]!.test(file))
    .map((name) => `${file} imports ${name}`);
}

function leaks(file: string, source: string): string[] {
  const matches = (rule: RegExp): boolean => rule.test(file);
  if (impureFiles.some(matches) && !pureFiles.some(matches)) return [];
  const code = source.replaceAll(/\/\*[\s\S]*?\*\//g, '').replaceAll(/(^|[^:])\/\/.*$/gm, '$1');
  return banned.filter(({ pattern }) => pattern.test(code)).map(({ what }) => `${file} uses ${what}`);
}
