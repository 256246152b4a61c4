/** The commands for Docker, netem and the clock, against fake programs. No real one is on the PATH. */
import { execFileSync, spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { HostLinks, type Peer } from '../../../../harness/environments/ssh/links.ts';
import { functions } from '../../../../harness/environments/ssh/script/script.ts';
import { Session } from '../../../../harness/environments/ssh/session.ts';

describe.runIf(process.platform === 'linux')('the script', () => {
  let root: string;
  let tools: string[] | undefined;
  beforeEach(() => {
    root = mkdtempSync(join(tmpdir(), 'faultline-test-'));
    for (const name of ['bin', 'state']) mkdirSync(join(root, name));
    const find = 'for name in awk base64 cat grep head mkdir rm rmdir sed stat tail wc; do command -v $name; done';
    tools ??= execFileSync('sh', ['-c', find], { encoding: 'utf8' }).trim().split('\n');
    for (const path of tools) symlinkSync(path, join(root, 'bin', path.split('/').at(-1)!));
    writeFileSync(join(root, 'calls'), '');
  });
  afterEach(() => rmSync(root, { recursive: true }));

  const fake = (name: string, body = ''): void =>
    writeFileSync(join(root, 'bin', name), `#!/bin/sh\necho "${name} $*" >>calls\n${body}\n`, { mode: 0o755 });
  const calls = (pattern: RegExp): string[] =>
    readFileSync(join(root, 'calls'), 'utf8')
      .split('\n')
      .filter((line) => pattern.test(line));
  function run(commands: string): string {
    const input = `${functions}\ndir=state; load\n${commands}`;
    const { stdout, stderr } = spawnSync('/bin/sh', { input, cwd: root, env: { PATH: join(root, 'bin') } });
    return `${stdout}${stderr}`.trim();
  }

  test('pauses, kills and restarts a container', () => {
    fake(
      'docker',
      `case $* in *AutoRemove*) echo false ;; container*) cat status ;; pause*) echo paused 1 >status ;;
      kill*) echo exited 1 >status ;; *) echo running 2 >status ;; esac`,
    );
    const commands = 'echo running 1 >status; save kind container; save name db; load';
    expect(run(`${commands}; do_pause; do_resume; do_kill; do_heal`)).toBe('stopped 1\nrunning 2\ngone\nkilled');
    expect(calls(/^docker (?!container)/)).toEqual(
      ['pause', 'unpause', 'kill', 'start'].map((verb) => `docker ${verb} -- db`),
    );
  });

  test.each([
    ['a file', 'save log output; save offset 4; echo old >output'],
    ['a container', 'save kind container; load'],
  ])('reads what a node has added to the log of %s', (_, select) => {
    fake('docker', 'cat output');
    const logged = `${select}; echo one >>output; size=$(do_log_size); echo two three >>output`;
    expect(run(`${logged}; do_log_from "$size" 3 | base64 -d`)).toBe('two');
  });

  test("shapes only traffic to a peer, and never replaces the user's qdisc", () => {
    fake('ip', 'echo "$4 dev eth1 src 10.0.0.1"');
    fake('tc', 'case $* in *show*) cat qdisc ;; "qdisc add"*) echo "qdisc prio fa17: root" >qdisc ;; esac');
    const shape = 'do_shape dport 10.0.0.2 22 0 0 0 slow 10.0.0.2 60 10 5 8000';
    expect(run(`echo 'qdisc htb 1: root' >qdisc; ${shape}`)).toBe('expected the default qdisc on eth1, found htb');
    expect(run(`echo 'qdisc fq_codel 0: root' >qdisc; ${shape}; do_heal`)).toBe('shaped');
    expect(calls(/^tc (?!qdisc show)/)).toEqual([
      'tc qdisc add dev eth1 root handle fa17: prio bands 16',
      'tc filter add dev eth1 parent fa17: protocol ip prio 1 u32 match ip dst 10.0.0.2 match ip dport 22 0xffff flowid fa17:2',
      'tc qdisc replace dev eth1 parent fa17:4 netem delay 60ms 10ms loss 5% rate 8000bit',
      'tc filter add dev eth1 parent fa17: protocol ip prio 3 u32 match ip dst 10.0.0.2 flowid fa17:4',
      'tc qdisc del dev eth1 root',
    ]);
  });

  test('changes the clock only if allowed, and restores it from the uptime', () => {
    fake('date', 'echo 1000.5');
    fake('adjtimex', '[ "$1" != --print ] || echo "  tick: 10000"');
    expect(run('do_jump 5')).toBe('clock changes are not allowed');
    expect(run('do_allow_clock "$(do_boot)"')).toContain('shares its kernel');
    expect(run('KUBERNETES_SERVICE_HOST=set; do_allow_clock other')).toContain('is a container');
    // 105 s of uptime at the rate 1.05 are 100 s.
    const uptime = (seconds: number): string => `uptime_now() { echo ${seconds}; }`;
    expect(run(`save clock-allowed yes; ${uptime(10)}; do_jump -2500; do_rate 1.05; ${uptime(115)}; do_heal`)).toBe(
      'epoch',
    );
    expect(calls(/ -s | --tick /)).toEqual([
      'date -s @998.000000',
      'adjtimex --tick 10500',
      'adjtimex --tick 10000',
      expect.stringMatching(/^date -s @1100\.(5000|4999)/),
    ]);
  });
});

test('rules spare SSH, shared addresses and the connections of a harness on one of the hosts', async () => {
  const rules = new Map<string, string>();
  const peer = (node: string, address: string, sharesKernel: boolean): Peer => ({
    node,
    sharesKernel,
    addresses: [address, '192.0.2.99'],
    session: {
      name: node,
      client: '192.0.2.1',
      serverPort: 2222,
      request: async (_, ...values) => {
        rules.set(node, values.join(' '));
        return [];
      },
    },
  });
  const links = new HostLinks([peer('n1', '192.0.2.1', true), peer('n2', '192.0.2.2', false)], 80);
  await links.partitioning.cut([{ from: 'n1', to: 'n2' }]);
  const expected = (between: string, ...more: string[]): string =>
    ['sport 22', 'dport 22', 'sport 2222', 'dport 2222', ...more, 'pass 0']
      .map((rule) => rule.replace(' ', ` ${between} `))
      .join(' ');
  expect(rules.get('n2')).toBe(expected('n1 192.0.2.1 192.0.2.2', 'dport 80', 'use 0', 'drop 0'));
  expect(rules.get('n1')).toBe(expected('n2 192.0.2.2 192.0.2.1', 'sport 80', 'use 0'));
});

test.each(['-v', 'a b', 'a;b', '$(a)'])('rejects the destination %s', (ssh) => {
  expect(() => new Session({ ssh })).toThrow('expected a host name');
});
