import { mkdtempSync, readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { models } from '../../../../checkers/models/models.ts';
import { properties } from '../../../../checkers/properties/catalogue.ts';
import { requestForBug } from '../../../../harness/cli/bug-request.ts';
import { maelstromSystemName } from '../../../../harness/extensions/maelstrom/settings.ts';
import { maelstromWorkloads } from '../../../../harness/extensions/maelstrom/workloads/catalogue.ts';
import { simulatedRun } from '../../../../harness/extensions/simulation/seeds/one-run.ts';
import { defaults, type RunRequest } from '../../../../harness/run/plan.ts';
import { isWitness } from '../../../../harness/run/verdict/finding-kinds.ts';
import type { VerdictRecord } from '../../../../harness/store/run-record.ts';
import { requiredOperations, workloads } from '../../../../harness/workloads/catalogue.ts';
import type { Workload } from '../../../../harness/workloads/workload.ts';
import { systems } from '../../../../system-under-test/catalogue.ts';
import { Random } from '../../../checkers/linearizability/random.ts';
import { sweep } from '../../../checkers/sweep.ts';
import { CommandHost } from '../../../support/command-host.ts';
import { temporaryStore } from '../../../support/command-line.ts';
import { storeRun } from '../../run/verdict/stored.ts';

const store = temporaryStore();
const host = new CommandHost();
const counts = { pass: 0, undecided: 0, violation: 0 };
afterAll(() => {
  host.end();
  store.remove();
});

const seeds = Array.from({ length: Math.max(2, Math.round(sweep(200) / 100)) }, (_, at) => at + 1);
const faultline = (...words: string[]) => host.run({ directory: store.path, words });
/** The time limit counts from the start of the process, which runs all the commands. */
const check = (...words: string[]) => faultline('check', ...words, '--time-limit', '1h');

async function verdictOf(...words: string[]) {
  const { stdout, stderr } = await check(...words, '--json');
  expect(stdout, stderr).not.toBe('');
  return JSON.parse(stdout).verdict;
}

/** An export has neither the run's faults and phases, nor what the harness saw of the nodes. */
function verdictsOfExport({ verdict, findings }: VerdictRecord) {
  const kinds: string[] = findings.filter(({ checker }) => !isWitness(checker)).map((finding) => finding.verdict);
  const worst = ['violation', 'undecided'].find((kind) => kinds.includes(kind));
  if (worst !== undefined) return [worst];
  return verdict === 'pass' ? ['pass'] : ['pass', 'undecided'];
}

async function expectAgreement(request: Partial<RunRequest> & { workload: string }, model: string | undefined) {
  const run = await simulatedRun({ ...defaults, environment: 'simulated', seed: 1, bugs: [], options: {}, ...request });
  const directory = mkdtempSync(join(store.path, 'run-'));
  await storeRun(directory, run);
  const context = `${JSON.stringify(request)}: ${run.verdict.why}`;
  counts[run.verdict.verdict]++;
  expect(await verdictOf(directory), context).toBe(run.verdict.verdict);
  const exported = `${directory}.edn`;
  writeFileSync(exported, (await faultline('export', directory, '--format', 'jepsen')).stdout);
  const expected = verdictsOfExport(run.verdict);
  const isolation = run.record.isolation === undefined ? [] : ['--isolation', run.record.isolation];
  expect(expected, context).toContain(await verdictOf(exported, '--workload', request.workload, ...isolation));
  if (model !== undefined) expect(expected, context).toContain(await verdictOf(exported, '--model', model));
}

const systemsFor = (workload: Workload) =>
  Object.values(systems).filter(({ operations }) => requiredOperations(workload).every((name) => name in operations));

/** The model of a workload that has one checker with its default options. */
function modelOf({ name, checkers }: Workload) {
  const [checker, ...more] = checkers();
  const model = checker!.name.replace('linearizable ', '');
  return more.length === 0 && name !== 'bank' && (models.has(model) || properties.has(model)) ? model : undefined;
}

test.each(workloads.filter((workload) => workload.object !== 'request' && systemsFor(workload).length > 0))(
  'a run of $name, its store and its export have the same verdict',
  async (workload) => {
    const planted = systemsFor(workload)
      .flatMap((system) => system.bugs.map((bug) => requestForBug(system.name, bug, 'simulated')))
      .filter((request) => request.workload === workload.name);
    for (const seed of seeds) {
      const random = new Random(seed);
      const correct = { system: random.pick(systemsFor(workload)).name, workload: workload.name, nodes: 3 };
      const request =
        seed % 3 !== 1 && planted.length > 0
          ? random.pick(planted)
          : { ...correct, nemesis: random.pick(['none', 'partition', 'kill']) };
      await expectAgreement({ ...request, seed, rate: 50, timeLimit: '6s' }, modelOf(workload));
    }
  },
);

const nodeDirectory = join(import.meta.dirname, '../../../testdata/maelstrom');
const variants: Record<string, string[]> = {
  echo: ['upper-case'],
  'unique-ids': ['counter-only'],
  broadcast: ['no-retries'],
  'g-set': ['repeats', 'deaf-n2', 'strings'],
  'g-counter': ['no-cas'],
  'pn-counter': ['max'],
  'lin-kv': ['seq-kv'],
  kafka: ['exclusive'],
  'txn-list-append': ['interleaved', 'drops-writes'],
  'txn-rw-register': ['interleaved', 'drops-writes'],
};

test.each(Object.keys(maelstromWorkloads))(
  "a run of Maelstrom's %s, its store and its export agree",
  async (workload) => {
    const file = readdirSync(nodeDirectory).find((name) => workload.startsWith(name.replace('.mjs', '')));
    const path = file
      ? join(nodeDirectory, file)
      : join(import.meta.dirname, '../../../../examples/maelstrom/broadcast.mjs');
    const all = [[], ...variants[workload]!.map((variant) => [variant])];
    for (const seed of all.length > seeds.length ? all.map((_, at) => at + 1) : seeds) {
      const system = maelstromSystemName(path, all[(seed - 1) % all.length]!);
      const load = { nemesis: 'partition', nodes: 3, rate: 20, timeLimit: '5s', options: { rest: '2' } };
      await expectAgreement({ system, workload, seed, ...load }, workload === 'kafka' ? 'maelstrom-kafka' : workload);
    }
  },
);

test('the runs had both passes and violations', () => {
  if (process.env.FAULTLINE_SWEEP) console.log(`sweep ${JSON.stringify(counts)}`);
  expect(Math.min(counts.pass, counts.violation)).toBeGreaterThan(20);
});

test('--workload does not pass a history without reads, or with operations of another workload', async () => {
  const fileOf = (name: string, ...operations: object[]) => {
    const events = operations.flatMap((fields) => ['invoke', 'ok'].map((type) => ({ process: 0, type, ...fields })));
    writeFileSync(join(store.path, name), events.map((event) => JSON.stringify(event)).join('\n'));
    return name;
  };
  const unread = await check(fileOf('unread.jsonl', { f: 'write', key: 'x', value: 1 }), '--workload', 'register');
  expect([unread.code, unread.stdout]).toEqual([2, expect.stringContaining('no read operation succeeded')]);
  const foreign = fileOf('foreign.jsonl', { f: 'generate', value: 1 }, { f: 'generat', value: 1 });
  expect((await check(foreign, '--workload', 'unique-ids')).stdout).toContain('no operation "generat"');
  expect(await check(foreign, '--workload', 'set', '--model', 'set')).toMatchObject({ code: 64 });
});
