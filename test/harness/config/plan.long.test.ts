import { describe, expect, test } from 'vitest';
import { expandCampaign, parseCampaign } from '../../../harness/campaign/planning/campaign-file.ts';
import { defaultMatrix } from '../../../harness/campaign/planning/default-matrix.ts';
import { commandOf, plan, type RunRequest } from '../../../harness/run/plan.ts';
import { UsageError } from '../../../harness/support/errors.ts';
import { exitCodes, mostSevere } from '../../../harness/support/exit-codes.ts';
import { concurrency, durationMs, sizeBytes } from '../../../harness/support/units.ts';

const request: RunRequest = {
  system: 'raft-kv',
  workload: 'register',
  nemesis: 'partition,kill',
  environment: 'local',
  nodes: 5,
  concurrency: '2n',
  rate: 500,
  timeLimit: '20s',
  seed: 7,
  bugs: [],
  options: {},
};

describe('a plan', () => {
  test('resolves names and numbers', () => {
    expect(plan(request)).toMatchObject({
      nodes: ['n1', 'n2', 'n3', 'n4', 'n5'],
      concurrency: 10,
      timeLimitMs: 20_000,
      seed: 7,
    });
  });

  test('is repeated by its command', () => {
    const given = { ...request, options: { reads: 'lease' }, bugs: ['lease-wall-clock'] };
    expect(commandOf(plan(given)).join(' ')).toBe(
      'npx faultline run --system raft-kv --workload register --nemesis partition,kill --environment local --nodes 5 ' +
        '--concurrency 2n --rate 500 --time-limit 20s --seed 7 --bug lease-wall-clock --option reads=lease',
    );
  });

  test('a planted bug sets the options that it needs', () => {
    expect(plan({ ...request, bugs: ['lease-wall-clock'] }).options).toEqual({ reads: 'lease' });
  });

  test.each<[Partial<RunRequest>, RegExp]>([
    [{ system: 'raftkv' }, /unknown system 'raftkv': did you mean 'raft-kv'/],
    [{ workload: 'registre' }, /unknown workload 'registre': did you mean 'register'/],
    [{ nemesis: 'partiton' }, /unknown fault 'partiton': did you mean 'partition'/],
    [{ nemesis: 'kill,pauze' }, /unknown fault 'pauze': did you mean 'pause'/],
    [{ nemesis: 'kill:everybody' }, /no variant "everybody"/],
    [{ nemesis: '' }, /--nemesis/],
    [
      { nemesis: 'client-pause' },
      /clients of workload 'register' are not processes; use one of fenced-lock, unfenced-lock/,
    ],
    [{ environment: 'locall' }, /unknown environment 'locall': did you mean 'local'/],
    [{ environment: 'external' }, /needs a field 'external' in the definition of system 'raft-kv'/],
    [{ nodes: 0 }, /--nodes: 0 must be a whole number from 1 to 9/],
    [{ nodes: 2.5 }, /--nodes: 2.5/],
    [{ seed: -1 }, /--seed: -1/],
    [{ rate: 0 }, /--rate: '0' must be greater than 0/],
    [{ concurrency: '0' }, /--concurrency: '0'/],
    [{ concurrency: 'many' }, /--concurrency: 'many'.*2n for two per node/],
    [{ timeLimit: 'soon' }, /--time-limit: 'soon' is not a duration: write it like 250ms, 20s or 1m30s/],
    [{ bugs: ['stale-folower-read'] }, /unknown bug 'stale-folower-read': did you mean 'stale-follower-read'/],
    [{ options: { read: 'lease' } }, /unknown option of system 'raft-kv' 'read': did you mean 'reads'/],
    [{ options: { reads: 'leese' } }, /unknown value of option 'reads' 'leese': did you mean 'lease'/],
  ])('%o is rejected with a one-line message', (wrong, message) => {
    const attempt = () => plan({ ...request, ...wrong });
    expect(attempt).toThrow(UsageError);
    expect(attempt).toThrow(message);
    expect(() => attempt()).not.toThrow(/\n/);
  });
});

describe('a campaign', () => {
  test('the default one is every workload of raft-kv with every kind of fault', () => {
    const plans = expandCampaign(defaultMatrix(), 100).flat();
    const cells = new Set(plans.map(({ workload, nemesis }) => `${workload.name} ${nemesis}`));
    expect(cells.size).toBe(5 * 6 + 3);
    expect(new Set(plans.map(({ seed }) => seed)).size).toBe(33);
    expect(plans.filter(({ nemesis }) => nemesis === 'skewed-leader')).toHaveLength(2);
  });

  test.each([
    ['paxos', 'write-once', ['all', 'none', 'partition', 'kill', 'pause', 'clock']],
    ['redlock', 'unfenced-lock', ['all', 'none', 'partition', 'kill', 'pause']], // it has no guarantees under clock jumps
    [
      'etcd',
      'register',
      ['all', 'none', 'partition', 'kill', 'pause', 'stale-leader', 'skewed-leader', 'clock', 'kill:leader=30s'],
    ],
    ['galera', 'register', ['all', 'none', 'kill', 'pause', 'clock']], // it has no leader, and its links need containers
  ])('the default one of %s has its workloads, and the faults that it should tolerate', (system, workload, nemeses) => {
    const plans = expandCampaign(defaultMatrix({ system }), 1).flat();
    expect(new Set(plans.map((plan) => plan.system.name))).toEqual(new Set([system]));
    expect(plans.filter((plan) => plan.workload.name === workload).map(({ nemesis }) => nemesis)).toEqual(nemeses);
  });

  test('a system on the command line replaces those in the file', () => {
    const matrix = parseCampaign('systems: [raft-kv, paxos-kv]\nworkloads: set\nnemeses: kill\n', 'c.yaml');
    expect(
      expandCampaign(matrix, 1, { system: 'vr-kv' })
        .flat()
        .map(({ system }) => system.name),
    ).toEqual(['vr-kv']);
  });

  test('a version in a file stays a string, and a number stays a number', () => {
    expect(parseCampaign('options: { version: 3.10 }\nrate: 20.0\ntime-limit: 2.5s\n', 'c.yaml')).toEqual([
      { options: { version: '3.10' }, rate: 20, 'time-limit': '2.5s' },
    ]);
  });

  test('a file overrides the defaults, and the command line overrides the file', () => {
    const matrix = parseCampaign(
      'workloads: [register, set]\nnemeses: kill\nseed: 5\nrepeat: 2\ntime-limit: 3s\n',
      'c.yaml',
    );
    const plans = expandCampaign(matrix, 1).flat();
    expect(plans.map(({ workload, seed }) => `${workload.name} ${seed}`)).toEqual([
      'register 5',
      'set 6',
      'register 7',
      'set 8',
    ]);
    expect(expandCampaign(matrix, 1, { seed: 50 }).flat()[0]!.seed).toBe(50);
  });

  test.each([
    ['workloads: [register\n', /c\.yaml:\d+:\d+: not YAML/],
    ['nodes: 5\nworkload: register\n', /c\.yaml:2:\d+: field 'workload': .*known: .*workloads/],
    ['nodes: five\n', /c\.yaml:1:\d+: field 'nodes': .*expected number/],
    ['seed: 1\njobs: 0\n', /c\.yaml:2:\d+: field 'jobs'/],
    ['- register\n', /c\.yaml:1/],
    ['- seed: 1\n- nodes: 3\n  jbos: 2\n', /c\.yaml:3:\d+: field '1\.jbos'/],
    ['seed: 1\noptions:\n  reads: [a]\n', /c\.yaml:3:\d+: field 'options\.reads'/],
  ])('%j names line and field', (source, message) => {
    expect(() => parseCampaign(source, 'c.yaml')).toThrow(UsageError);
    expect(() => parseCampaign(source, 'c.yaml')).toThrow(message);
  });

  test('names in the file must exist', () => {
    expect(() => expandCampaign(parseCampaign('nemeses: [partition, kil]', 'c.yaml'), 1)).toThrow(
      /unknown fault 'kil': did you mean 'kill'/,
    );
  });
});

describe('units', () => {
  test.each([
    ['250ms', 250],
    ['20s', 20_000],
    ['1m30s', 90_000],
    ['1.5m', 90_000],
    ['2', 2000],
    ['1h', 3_600_000],
  ])('%s', (text, ms) => expect(durationMs(text, 'x')).toBe(ms));

  test.each([
    ['200M', 200 * 2 ** 20],
    ['4G', 4 * 2 ** 30],
    ['1.5GiB', 1.5 * 2 ** 30],
    ['4294967296', 4 * 2 ** 30],
  ])('%s', (text, bytes) => expect(sizeBytes(text, 'x')).toBe(bytes));

  test.each(['512', '100K'])('%s bytes are too few, and the unit is named', (text) => {
    expect(() => sizeBytes(text, '--memory-limit')).toThrow(
      /means \d+ bytes, which is too little: add a unit, as in \d+M/,
    );
  });

  test.each(['0', '1001', '201n'])('%s clients are refused with the range', (text) => {
    expect(() => concurrency(text, 5, 'x')).toThrow('expected 1 to 1000');
  });

  test.each([
    ['30 s', 30_000],
    ['30 Sec', 30_000],
    ['1 min 30 s', 90_000],
    ['2 hours', 7_200_000],
    ['1 day 2 hrs 3 mins 4 secs 5 milliseconds', 93_784_005],
  ])('%s, in an alternative spelling', (text, ms) => expect(durationMs(text, 'x')).toBe(ms));

  test.each([
    ['10', 10],
    ['2n', 10],
  ])('%s clients on five nodes', (text, count) => expect(concurrency(text, 5, 'x')).toBe(count));

  const malformed = ['', '-1s', 'x', '0s', '0:30', '5 parsecs', 's 5', '1,5s', '1m 5x', '5 mins ago', '1h30', '1 5s'];
  test.each(malformed)('%j is not a duration', (text) => {
    expect(() => durationMs(text, '--time-limit')).toThrow(UsageError);
  });
});

test('exit codes: the most severe wins, and undecided is never 0', () => {
  expect(exitCodes).toEqual({ pass: 0, violation: 1, undecided: 2, error: 3, usage: 64 });
  expect(mostSevere(['pass', 'undecided', 'error', 'violation'])).toBe('violation');
  expect(mostSevere(['pass', 'undecided', 'error'])).toBe('error');
  expect(mostSevere(['pass', 'undecided'])).toBe('undecided');
  expect(mostSevere([])).toBe('pass');
});
