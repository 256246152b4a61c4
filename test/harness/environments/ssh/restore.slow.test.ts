/** A host is left as it was, or the fault is refused. The host runs real systemd. */
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { type AddressInfo, createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { execa } from 'execa';
import { afterAll, afterEach, beforeEach, describe, expect, onTestFinished, test } from 'vitest';
import { Host } from '../../../../harness/environments/ssh/host.ts';
import type { SshHosts } from '../../../../system-under-test/contract/existing-cluster.ts';
import { launcher } from '../../../support/command-line.ts';
import { engineFor } from '../engine/need-engine.ts';
import { type SystemdHost, startSystemdHost } from './systemd-host.ts';

type Node = Pick<SshHosts, 'unit' | 'process' | 'start'>;

const directory = mkdtempSync(join(tmpdir(), 'faultline-test-'));
const patiently = { timeout: 60_000, interval: 100 };
let box: SystemdHost;
let host: Host | undefined;
let crashes: number;

beforeEach(async (context) => {
  const engine = await engineFor(context);
  box ??= await startSystemdHost(engine, directory);
  crashes = 0;
}, 600_000);
afterEach(async () => {
  await host?.close();
  host = undefined;
  await box?.on(`systemctl stop 't-*'; systemctl reset-failed; rm -rf /etc/systemd/system/t-* /tmp/* /usr/local/bin/env
    for pid in $(pgrep -P 1); do
      case $(cat /proc/$pid/comm) in sshd | systemd-*) ;; *) kill -s KILL -- -$(ps -o pgid= $pid | tr -d ' ') ;; esac
    done; true`);
});
afterAll(async () => {
  await box?.remove();
  rmSync(directory, { recursive: true, force: true });
});

async function connect(node: Node): Promise<Host> {
  host = new Host({ hosts: ['box'], config: box.config, port: 8000, ...node }, 0);
  await host.open();
  host.onCrash = async () => void crashes++;
  return host;
}

const unit = (name: string, service: string, dependencies = ''): string =>
  `cat >/etc/systemd/system/t-${name}.service <<'END'\n[Unit]\nDefaultDependencies=no\n${dependencies}\n[Service]\n${service}\nEND\n`;
const startUnits = (units: string, names = 't-db') =>
  box.on(`${units}systemctl daemon-reload; systemctl start ${names}`);
const alarm = unit('alarm', 'Type=oneshot\nExecStart=/bin/touch /tmp/alarm');
const serve = 'ExecStart=/usr/local/bin/register 8000';
const listening = 'until ss -Hltn sport = :8000 | grep -q .; do sleep 0.05; done';
const launch = (command: string) => box.on(`cd /tmp\n{ ${command}\n} </dev/null >/tmp/log 2>&1\n${listening}`);
const serverPid = `$(ss -Hltnp sport = :8000 | sed 's/.*pid=//; s/,.*//')`;

/** Read with other tools than those of the script. Root without CAP_SYS_PTRACE cannot read all of it for other users. */
const describeServer = () =>
  box.on(`${listening}; p=$(pgrep -x register); cd /proc/$p
    grep -E '^(Sig(Blk|Ign|Cgt)|Umask|[UG]id|Groups|Cap|NoNewPrivs|Cpus_allowed_list)' status; cat limits cgroup oom_score_adj
    ps -o stat=,nice=,class=,args= $p | sed 's/^[RSD]/S/'; ionice -p $p`);
const describeUnits = () =>
  box.on(`systemctl show t-db t-bound -p Id,ActiveState,SubState,Result,NRestarts,Restart,RemainAfterExit,KillSignal \
    -p SuccessExitStatus,DropInPaths,NeedDaemonReload,WatchdogUSec; systemctl show t-bound -p MainPID
    systemctl show -p ServiceWatchdogs,NFailedUnits; ls /run/systemd/system /run/faultline /tmp/alarm /tmp/stopped 2>&1; true`);

/** Runs faultline itself, and interrupts it while the fault is in effect. */
async function interruptRun(node: Node, fault: 'kill' | 'pause'): Promise<void> {
  const free = createServer().listen(0, '127.0.0.1');
  await once(free, 'listening');
  const { port } = free.address() as AddressInfo;
  await once(free.close(), 'close');
  const forward = ['-F', box.config, '-L', `127.0.0.1:${port}:127.0.0.1:8000`, 'box', 'cat'];
  const tunnel = execa('ssh', forward, { reject: false });
  onTestFinished(() => void tunnel.kill());
  const operations = {
    read: { request: { path: '/{{key}}' }, answers: [{ when: 'status = 200', ok: 'body' }] },
    write: { request: { method: 'POST', path: '/{{key}}/{{value}}' }, answers: [{ when: 'status = 200', ok: true }] },
  };
  const ssh = { hosts: [{ ssh: 'box', address: '127.0.0.1' }], config: box.config, port, ...node };
  const status = { request: { path: '/' }, ready: 'status = 200' };
  writeFileSync(join(directory, 'db.yaml'), JSON.stringify({ name: 'db', summary: 'db', ssh, status, operations }));
  const line = `run --system db.yaml --environment ssh --workload register --rate 10 --time-limit 90s --nemesis ${fault}=40s`;
  const run = execa(process.execPath, [launcher, ...line.split(' ')], {
    cwd: directory,
    env: { XDG_STATE_HOME: directory },
    detached: true,
    reject: false,
    all: true,
  });
  onTestFinished(() => void run.kill());
  const state = `ps -o state= -C register | grep -v Z || echo gone`;
  const injected = box.on(`until [ "$(${state})" = ${fault === 'kill' ? 'gone' : 'T'} ]; do sleep 0.1; done`);
  expect(await Promise.race([injected, run.then(({ all }) => all)])).toBe('');
  process.kill(-run.pid!, 'SIGINT');
  expect((await run).all).toContain('interrupted');
}

describe.each([
  {
    node: { unit: 't-db' },
    expected: [
      /SigIgn:\s+0+1080\n/,
      /Max open files\s+321\s+654/,
      /ActiveState=active/,
      /cannot access '\/tmp\/alarm'/,
    ],
    async start() {
      const service = `${serve}\nRestart=always\nLimitNOFILE=321:654\nUMask=0027\nExecStop=/bin/touch /tmp/stopped`;
      const db = unit('db', service, 'OnFailure=t-alarm.service\nStartLimitIntervalSec=1h\nStartLimitBurst=1');
      const bound = unit('bound', 'ExecStart=/bin/sleep 1d', 'BindsTo=t-db.service\nAfter=t-db.service');
      await startUnits(alarm + db + bound, 't-db t-bound');
    },
  },
  {
    node: { process: 'register' },
    expected: [/SigIgn:\s+0+1081\n/, /SigBlk:\s+0+800000200\n/, /Max open files\s+321\s+654/, /CapAmb:\s+0+400\n/],
    start: () =>
      launch(`umask 027; mkdir -p /sys/fs/cgroup/db; echo 0 >/sys/fs/cgroup/db/cgroup.procs; echo 77 >/proc/self/oom_score_adj
        nice -n 3 ionice -c 2 -n 6 chrt -b 0 taskset -c "$(awk '/^Cpus_allowed_list/ { print $2 + 0 }' /proc/self/status)" \
        prlimit --nofile=321:654 --core=1024:2048 --stack=4194304 --cpu=5000 \
        setpriv --reuid store --regid store --groups 7,8 --no-new-privs --bounding-set -chown \
          --inh-caps +net_bind_service --ambient-caps +net_bind_service \
        env --ignore-signal=HUP,PIPE --block-signal=USR1,36 setsid -f register 8000`),
  },
])('$node', ({ node, expected, start }) => {
  const snapshot = async () => (await Promise.all([describeServer(), describeUnits()])).join('\n');

  test('is the same after kills, a pause and Ctrl-C', async () => {
    await start();
    const before = await snapshot();
    for (const pattern of expected) expect(before).toMatch(pattern);
    for (const steps of [
      ['kill', 'start', 'kill', 'start'],
      ['pause', 'resume'],
      ['pause', 'kill'],
    ] as const) {
      const db = await connect(node);
      const states = { kill: 'gone', pause: 'stopped', start: 'running', resume: 'running' };
      for (const step of steps) expect(await db.act(step)).toBe(states[step]);
      expect(await db.close()).toBe(true);
      expect(await snapshot(), steps.join()).toBe(before);
    }
    expect(crashes).toBe(0);
    for (const fault of ['kill', 'pause'] as const) {
      await interruptRun(node, fault);
      expect(await snapshot(), `Ctrl-C during ${fault}`).toBe(before);
    }
  });
});

describe('a unit', () => {
  test('still reports a failure of its own after a kill', async () => {
    await startUnits(alarm + unit('db', serve, 'OnFailure=t-alarm.service'));
    const db = await connect({ unit: 't-db' });
    await db.act('kill');
    await db.act('start');
    await box.on('systemctl kill --signal=KILL t-db; until [ -e /tmp/alarm ]; do sleep 0.05; done');
    expect(await db.act('state')).toBe('gone');
    expect(crashes).toBe(1);
  });

  test.each([
    ['is not ready yet', `Type=notify\nRestart=always\n${serve}`],
    ['forks', `Type=forking\nRestart=always\nExecStart=/usr/bin/setsid -f /usr/local/bin/register 8000`],
  ])('that %s does not fail when it is killed', async (_, service) => {
    await startUnits(alarm + unit('db', service, 'OnFailure=t-alarm.service'), `--no-block t-db; ${listening}`);
    const before = await describeUnits();
    const db = await connect({ unit: 't-db' });
    expect([await db.act('kill'), await db.act('start')]).toEqual(['gone', 'running']);
    await db.close();
    expect(await describeUnits()).toBe(before);
  });

  test.each([{ unit: 't-db' }, { process: 'register' }])('survives a pause beyond its watchdog as %j', async (node) => {
    await startUnits(alarm + unit('db', `${serve}\nRestart=always\nWatchdogSec=2`, 'OnFailure=t-alarm.service'));
    const before = await describeUnits();
    const db = await connect(node);
    expect(await db.requireUndoable('pause')).toEqual([expect.stringContaining('has a watchdog')]);
    await db.act('pause');
    await box.on(
      `until journalctl _PID=1 --since @$(cat /run/faultline/since) | grep -q 'Watchdog.*timeout'; do sleep 0.2; done`,
    );
    expect(await db.act('resume')).toBe('running');
    await expect.poll(() => box.on('systemctl service-watchdogs'), patiently).toBe('yes');
    expect(await db.act('state')).toBe('running');
    await db.close();
    expect(crashes).toBe(0);
    expect(await describeUnits()).toBe(before);
  });

  test('must be named exactly', async () => {
    await expect(connect({ unit: 't-*' })).rejects.toThrow("expected the name of one unit, found 't-*'");
  });
});

const script = (name: string, text: string): string => `cat >/tmp/${name} <<'END'\n${text}\nEND\nchmod +x /tmp/${name}`;
const nodeServer = `require('net').createServer().listen(+process.argv[2], '127.0.0.1')`;
const titled = (title: string): string => script('db.js', `process.title = '${title}'; ${nodeServer}`);
const started = (units: string): string => `${units}systemctl daemon-reload; systemctl start t-db`;
const register = { process: 'register' };

test.each<[string, string, Node, string]>([
  ['a main process', started(unit('db', serve)), register, "Replace ssh.process with 'unit: t-db.service'"],
  ['its child', started(unit('db', `ExecStart=/bin/sh -c 'register 8000; :'`)), register, 'systemd manages it'],
  [
    'the process of an init script',
    started(unit('db', 'Type=oneshot\nRemainAfterExit=yes\nExecStart=/usr/bin/setsid -f register 8000')),
    register,
    "the unit 't-db.service' would end with it",
  ],
  [
    'a supervised process',
    `${script('run', '#!/bin/sh\nexec register 8000')}; setsid -f supervise /tmp`,
    register,
    "'supervise'",
  ],
  [
    'a process in a loop',
    `${script('loop', '#!/bin/sh\nwhile :; do register 8000; done')}; setsid -f ./loop`,
    register,
    'a loop',
  ],
  [
    'a process with a title',
    `${titled('db')}; setsid -f node db.js 8000`,
    { process: 'db' },
    "found 'db'. Set ssh.start",
  ],
  [
    "one with its program's name as title",
    `${titled('node')}; setsid -f node db.js 8000`,
    { process: 'node' },
    'arguments may be lost',
  ],
  [
    'a process whose directory is gone',
    'mkdir d; cd d; setsid -f register 8000; rmdir ../d',
    register,
    'no longer exists',
  ],
  [
    'a process whose signals cannot be set',
    `setsid -f register 8000; ${listening}; printf '#!/bin/sh\\ncase $1 in --*-signal) shift ;; esac; exec /usr/bin/env "$@"' >/usr/local/bin/env; chmod +x /usr/local/bin/env`,
    register,
    'its ignored signals cannot be restored: expected 8, but a trial start had 2,3',
  ],
  [
    'a unit that cannot be restarted',
    started(unit('db', serve, 'RefuseManualStop=yes')),
    { unit: 't-db' },
    'RefuseManualStop=yes',
  ],
  [
    'a unit with OnSuccess=',
    started(alarm + unit('db', serve, 'OnSuccess=t-alarm.service')),
    { unit: 't-db' },
    'OnSuccess=',
  ],
])('refuses to kill %s', async (_, command, node, message) => {
  await launch(command);
  const before = await box.on(`echo ${serverPid}`);
  const db = await connect(node);
  await expect(db.requireUndoable('kill')).rejects.toThrow(message);
  await expect(db.act('kill')).rejects.toThrow(message);
  expect([await db.act('pause'), await db.act('resume')]).toEqual(['stopped', 'running']);
  expect(await box.on(`echo ${serverPid}`)).toBe(before);
});

/** Like the env of coreutils before 8.31. */
const oldEnv = `printf '#!/bin/bash\\ncase $1 in --*-signal*) exit 125 ;; esac; exec /usr/bin/env "$@"' >/usr/local/bin/env; chmod +x /usr/local/bin/env`;

test.each<[string, string, Node]>([
  ['Node.js by its name', `${script('db.js', nodeServer)}; setsid -f node db.js 8000 'a b' ''`, { process: 'node' }],
  [
    'a Node.js script',
    `${script('db.js', `#!/usr/local/bin/node\n${nodeServer}`)}; setsid -f ./db.js 8000`,
    { process: 'db.js' },
  ],
  [
    'a process with a title, given start',
    `${titled('db')}; setsid -f node db.js 8000`,
    { process: 'db', start: ['node', 'db.js', '8000'] },
  ],
  [
    'a program that changes its directory',
    `${script('db.js', `process.chdir('/'); ${nodeServer}`)}; setsid -f node db.js 8000`,
    { process: 'node' },
  ],
  [
    'a script with an interpreter option',
    `sed '1s/$/ -w/' /usr/local/bin/register >db; chmod +x db; setsid -f ./db 8000`,
    { process: 'db' },
  ],
  ['the child of a plain shell', `setsid -f sh -c 'cd /tmp && register 8000; :'`, register],
  [
    'a process with an old env',
    `setsid -f env --ignore-signal=HUP --block-signal=USR2 register 8000; ${listening}; ${oldEnv}`,
    register,
  ],
])('restarts %s', async (_, command, node) => {
  await launch(command);
  const describe = `${listening}; p=${serverPid}; echo $p; cd /proc/$p; cat cmdline limits; readlink cwd; grep ^Sig[BI] status`;
  const [pid, ...before] = (await box.on(describe)).split('\n');
  const db = await connect(node);
  expect(await db.requireUndoable('kill')).toEqual([]);
  expect([await db.act('kill'), await db.act('start')]).toEqual(['gone', 'running']);
  const [newPid, ...after] = (await box.on(describe)).split('\n');
  expect(newPid).not.toBe(pid);
  expect(after).toEqual(before);
});
