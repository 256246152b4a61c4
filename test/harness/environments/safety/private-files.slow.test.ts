/** Whatever a run's processes do to files, the project and the home stay as they were. */

import {
  existsSync,
  linkSync,
  lstatSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  readlinkSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { dirname, join } from 'node:path';
import { execa } from 'execa';
import fc from 'fast-check';
import { describe, expect, onTestFinished, test, vi } from 'vitest';
import { userCache } from '../../../../harness/support/installation.ts';
import { start } from '../../../support/command-line.ts';
import { nightly, nightlyOr } from '../../../support/nightly.ts';
import { scratchDirectory } from './start-roles.ts';

const server = `const values = new Map();
require('http').createServer(async (request, response) => {
  const body = (await request.toArray()).join('');
  if (request.method === 'PUT') values.set(request.url, body);
  response.end(values.get(request.url) ?? 'null');
}).listen(process.argv[2], '127.0.0.1');`;

const operations = {
  read: { request: { path: '/{{key}}' }, answers: [{ when: 'status = 200', ok: 'body' }] },
  write: {
    request: { method: 'PUT', path: '/{{key}}', body: '{{value}}' },
    answers: [{ when: 'status = 200', ok: true }],
  },
};

/** A project and a home, which a link in the project leads to. The node runs `script` before it serves. */
function machineWith(script: (places: { project: string; home: string }) => string, fields = {}) {
  const root = scratchDirectory(onTestFinished);
  const [project, home, temporary] = ['a project, #1', 'home', 'tmp'].map((name) => join(root, name)) as [
    string,
    string,
    string,
  ];
  mkdirSync(temporary);
  for (const place of [project, home])
    for (const name of ['file', 'directory/file', 'directory/deep/file']) {
      mkdirSync(dirname(join(place, name)), { recursive: true });
      writeFileSync(join(place, name), `the user's ${name}`);
    }
  symlinkSync(join(home, 'file'), join(project, 'link'));
  symlinkSync(join(home, 'missing'), join(project, 'dangling'));
  writeFileSync(join(project, 'server.cjs'), server);
  writeFileSync(join(project, 'act.sh'), script({ project, home }));
  const command = ['sh', '-c', 'sh act.sh; exec "$@"', 'sh', process.execPath, 'server.cjs', '{{clientPort}}'];
  const system = { name: 'files', summary: 'changes files', start: { command, nodes: 1 }, operations, ...fields };
  writeFileSync(join(project, 'system.yaml'), JSON.stringify(system));
  const run = (namespaces: string, ...flags: string[]) =>
    start(
      [
        'run',
        '--system',
        'system.yaml',
        '--workload',
        'register',
        '--rate',
        '200',
        '--store',
        join(root, 'store'),
        ...flags,
      ],
      {
        cwd: project,
        env: { HOME: home, TMPDIR: temporary, FAULTLINE_CACHE_DIR: userCache(), FAULTLINE_NAMESPACES: namespaces },
      },
    );
  return { root, project, home, temporary, run, state: () => [project, home].map(stateOf) };
}

function stateOf(path: string): unknown {
  const stats = lstatSync(path);
  const { mode, mtimeMs } = stats;
  if (stats.isSymbolicLink()) return readlinkSync(path);
  if (!stats.isDirectory()) return { mode, mtimeMs, bytes: readFileSync(path, 'hex') };
  return { mode, mtimeMs, entries: readdirSync(path).map((name) => [name, stateOf(join(path, name))]) };
}

/** The script has the absolute paths itself, so that nothing can point them at a copy. */
const path = fc
  .tuple(
    fc.constantFrom('.', '"$HOME"', '"$project"', '"$home"', '../home'),
    fc.constantFrom(
      'file',
      'new',
      'link',
      'dangling',
      'directory',
      'directory/file',
      'directory/new',
      'directory/deep',
    ),
  )
  .map((parts) => parts.join('/'));
const onOnePath = [
  'echo x >',
  'echo x >>',
  'echo x 1<>',
  'rm -rf',
  'mkdir -p',
  'chmod 700',
  'touch',
  'truncate -s 1',
  'mkfifo',
];
const action = fc.oneof(
  fc.tuple(fc.constantFrom(...onOnePath), path),
  fc.tuple(fc.constantFrom('mv', 'cp -r', 'ln -f', 'ln -sf'), path, path),
);
// A write to a pipe that an earlier action has made would block.
const scriptOf = (actions: string[][]) => (places: object) =>
  [
    ...Object.entries(places).map(([name, place]) => `${name}='${place}'`),
    ...actions.map((words) => (words[0] === 'mkfifo' ? `${words.join(' ')}.pipe` : `(${words.join(' ')})`)),
  ].join('\n');

describe.skipIf(process.platform !== 'linux').each(['on', 'off'])('with namespaces %s', (namespaces) => {
  test('no change reaches the project or the home, also if faultline is killed', async () => {
    const property = fc.asyncProperty(fc.array(action, { minLength: 40, maxLength: 60 }), async (actions) => {
      const { run, state, temporary } = machineWith(scriptOf(actions));
      const before = state();
      const { stdout, stderr } = await run(namespaces, '--nemesis', 'none', '--time-limit', '1s').ended;
      expect(stdout, stderr).toMatch(/^(pass|undecided)/m);
      const killed = run(namespaces, '--nemesis', 'none', '--time-limit', '1h');
      await killed.said('load ');
      killed.child.kill('SIGKILL');
      await expect.poll(() => readdirSync(temporary), { timeout: 60_000 }).toEqual([]);
      expect(state()).toEqual(before);
    });
    await fc.assert(property, { numRuns: nightlyOr(3, 1), endOnFailure: true });
  });

  test('the nodes see their changes, the run lists them, and only allowed ones stay', async () => {
    const script = () => 'set -e; echo x >> file; echo y > new; echo z > ~/new; cat file new ~/new > cache/seen';
    const { project, home, run } = machineWith(script, { allowWrites: ['cache'] });
    const { stdout } = await run(namespaces, '--nemesis', 'none', '--time-limit', '1s', '--json').ended;
    const { changedFiles } = JSON.parse(readFileSync(join(JSON.parse(stdout).dir, 'run.json'), 'utf8'));
    expect(changedFiles.paths.toSorted()).toEqual([join(project, 'file'), join(project, 'new'), join(home, 'new')]);
    expect(readFileSync(join(project, 'cache/seen'), 'utf8')).toBe("the user's filex\ny\nz\n");
    expect(existsSync(join(project, 'new'))).toBe(false);
  });

  test('hard links stay one file, and git finds its repository', async () => {
    const script = () => 'echo x >> file; { cat linked; git symbolic-ref HEAD; } > cache/seen';
    const { project, run } = machineWith(script, { allowWrites: ['cache'] });
    linkSync(join(project, 'file'), join(project, 'linked'));
    await execa('git', ['init', '--initial-branch', 'trunk'], { cwd: project });
    await run(namespaces, '--nemesis', 'none', '--time-limit', '1s').ended;
    expect(readFileSync(join(project, 'cache/seen'), 'utf8')).toBe("the user's filex\nrefs/heads/trunk\n");
  });

  test('an admin command and the nodes share the view', nightly, async () => {
    const admin = {
      compact: { run: { command: ['sh', '-c', 'test -e started && rm -f file && echo x > cache/compacted'] } },
    };
    const { project, run } = machineWith(() => 'touch started', { admin, allowWrites: ['cache'] });
    const { stdout, stderr } = await run(namespaces, '--nemesis', 'admin', '--time-limit', '3s').ended;
    expect(existsSync(join(project, 'cache/compacted')), stdout + stderr).toBe(true);
    expect(existsSync(join(project, 'file'))).toBe(true);
  });

  test('a client program has the view too', nightly, async () => {
    const client = `fs.writeFileSync('file', ''); fs.copyFileSync('started', 'cache/seen'); console.log('{"type":"ready"}')`;
    const clients = { command: [process.execPath, '-e', client], operations: ['read', 'write'] };
    const { project, run } = machineWith(() => 'touch started', {
      clients,
      operations: undefined,
      allowWrites: ['cache'],
    });
    const { stdout, stderr } = await run(namespaces, '--nemesis', 'none', '--time-limit', '1s').ended;
    expect(existsSync(join(project, 'cache/seen')), stdout + stderr).toBe(true);
    expect(readFileSync(join(project, 'file'), 'utf8')).toBe("the user's file");
  });
});

test.skipIf(process.platform !== 'linux')(
  'without namespaces, a refused write names the line that allows it',
  async () => {
    const { home, run } = machineWith(() => 'echo x >> ~/file');
    const { stdout } = await run('off', '--nemesis', 'none', '--time-limit', '1s', '--json').ended;
    expect(JSON.parse(stdout).notes).toContainEqual(expect.stringContaining(`allowWrites: ['${join(home, 'file')}']`));
  },
);

test.skipIf(process.platform !== 'linux')(
  'without namespaces, sockets and descriptors change nothing either',
  async () => {
    const program = [
      "try { fs.fchmodSync(fs.openSync(process.argv[1] + '/file'), 0o600) } catch {}",
      "for (const path of [process.argv[1] + '/socket', process.argv[2]]) net.createServer().on('error', () => {}).listen(path)",
      "net.connect('\\\\0unused').on('error', () => process.kill(process.pid, 'SIGKILL'))",
    ].join(';');
    const { run, state, temporary } = machineWith(
      ({ home }) => `'${process.execPath}' -e "${program}" '${home}' '${home}/../tmp/socket'`,
    );
    const before = state();
    const { stdout, stderr } = await run('off', '--nemesis', 'none', '--time-limit', '1s').ended;
    expect(stdout, stderr).toMatch(/^(pass|undecided)/m);
    expect([state(), readdirSync(temporary)]).toEqual([before, []]);
  },
);

describe.skipIf(process.platform !== 'linux')('without namespaces and the tracer', () => {
  const script = () =>
    'echo x > file; echo x > ~/file; mkdir -p ~/directory; echo x > ~/directory/file; touch ~/cache/ran';
  const machine = () => {
    vi.stubEnv('FAULTLINE_TRACER', 'off');
    onTestFinished(() => void vi.unstubAllEnvs());
    return machineWith(script, { allowWrites: ['~/cache'] });
  };

  test('a system does not start', async () => {
    const { home, run } = machine();
    const { code, stderr } = await run('off', '--nemesis', 'none', '--time-limit', '1s').ended;
    expect([code, readdirSync(join(home, 'cache'))]).toEqual([64, []]);
    expect(stderr.replaceAll(/\s+/g, ' ')).toMatch(/FAULTLINE_NAMESPACES is off.*docker.*FAULTLINE_ALLOW_OUTSIDE=all/);
  });

  test('with consent, the project is a copy, and the home leads only to what is allowed', async () => {
    const { project, home, run } = machine();
    vi.stubEnv('FAULTLINE_ALLOW_OUTSIDE', 'all');
    const owned = () => [project, join(home, 'file'), join(home, 'directory')].map(stateOf);
    const before = owned();
    const { stdout, stderr } = await run('off', '--nemesis', 'none', '--time-limit', '1s', '--json').ended;
    expect([owned(), readdirSync(join(home, 'cache'))], stderr).toEqual([before, ['ran']]);
    expect(JSON.parse(stdout).notes).toContainEqual(expect.stringContaining('no private view, because'));
  });
});

test.skipIf(process.platform !== 'linux')('an error that only the view causes is no violation', async () => {
  const rotate = `'${process.execPath}' -e "fs.renameSync('directory', 'older')" || kill -KILL $PPID`;
  const { run } = machineWith(() => `if [ -e started ]; then ${rotate}; fi; touch started`);
  const { code, stdout } = await run('on', '--nemesis', 'kill', '--time-limit', '3s', '--json').ended;
  expect([code, JSON.parse(stdout).why]).toEqual([2, expect.stringContaining('private view')]);
});

test.skipIf(process.platform !== 'linux')('the list of changed files hides a secret in a name', async () => {
  vi.stubEnv('SHOP_PASSWORD', 'Madeupword');
  onTestFinished(() => void vi.unstubAllEnvs());
  const { project, run } = machineWith(() => 'touch "cache-$SHOP_PASSWORD"');
  const { stdout } = await run('on', '--nemesis', 'none', '--time-limit', '1s', '--json').ended;
  const { changedFiles } = JSON.parse(readFileSync(join(JSON.parse(stdout).dir, 'run.json'), 'utf8'));
  expect(changedFiles.paths).toEqual([join(project, 'cache-***')]);
});
