/** A correct program behaves in the view as it does outside, or else its run is no violation. */
import { linkSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, onTestFinished, test } from 'vitest';
import { start } from '../../../support/command-line.ts';
import { hasNamespaces } from '../namespaces/agents.ts';
import { scratchDirectory } from './start-roles.ts';

/** A store of one JSON object. `storage` defines `load()` and `save(bytes)`, and errors are not logged. */
const serverWith = (storage: string) => `
import json, mmap, os, sys, tempfile
from http.server import BaseHTTPRequestHandler, HTTPServer
directory = sys.argv[2]
${storage}
class Handler(BaseHTTPRequestHandler):
    def values(self):
        return json.loads(load().rstrip(b'\\0 ') or b'{}')
    def do_GET(self):
        self.reply(self.values().get(self.path))
    def do_PUT(self):
        value = json.loads(self.rfile.read(int(self.headers['content-length'])))
        try:
            save(json.dumps({**self.values(), self.path: value}).encode().ljust(4000))
        except OSError:
            pass
        self.reply(True)
    def reply(self, value):
        body = json.dumps(value).encode()
        self.send_response(200)
        self.send_header('content-length', str(len(body)))
        self.end_headers()
        self.wfile.write(body)
HTTPServer(('127.0.0.1', int(sys.argv[1])), Handler).serve_forever()
`;

const mapping = `
mapped = mmap.mmap(os.open('seed', os.O_RDONLY), 0, prot=mmap.PROT_READ)
load = lambda: mapped[:]
save = lambda data: os.pwrite(os.open('seed', os.O_WRONLY), data, 0)`;

/** Its descriptor is older than the first write, but no mapping outlasts a read. */
const briefMapping = `
descriptor = os.open('seed', os.O_RDONLY)
load = lambda: mmap.mmap(descriptor, 0, prot=mmap.PROT_READ)[:]
save = lambda data: os.pwrite(os.open('seed', os.O_WRONLY), data, 0)`;

const otherLink = (path: string) => `
load = lambda: open('${path}', 'rb').read()
save = lambda data: os.pwrite(os.open('seed', os.O_WRONLY), data, 0)`;

const renaming = (temporary: string) => `
open(directory + '/data', 'w').close()
load = lambda: open(directory + '/data', 'rb').read()
def save(data):
    with tempfile.NamedTemporaryFile(dir=${temporary}, delete=False) as file:
        file.write(data)
    os.rename(file.name, directory + '/data')`;

const operations = {
  read: { request: { path: '/{{key}}' }, answers: [{ when: 'status = 200', ok: 'body' }] },
  write: {
    request: { method: 'PUT', path: '/{{key}}', body: '{{value}}' },
    answers: [{ when: 'status = 200', ok: true }],
  },
};

async function verdictOf(
  storage: string,
  { seedBytes = 4096, link = '', sharesTemporary = false, tracer = 'on' } = {},
) {
  const root = scratchDirectory(onTestFinished);
  const project = join(root, 'project');
  const temporary = join(root, 'tmp');
  for (const directory of [project, temporary]) mkdirSync(directory);
  writeFileSync(join(project, 'seed'), Buffer.alloc(seedBytes));
  if (link) linkSync(join(project, 'seed'), join(project, link));
  writeFileSync(join(project, 'server.py'), serverWith(storage));
  const command = ['python3', 'server.py', '{{clientPort}}', '{{directory}}'];
  const allowWrites = sharesTemporary ? [temporary] : [];
  const system = { name: 'files', summary: 'uses files', start: { command, nodes: 1 }, operations, allowWrites };
  writeFileSync(join(project, 'system.yaml'), JSON.stringify(system));
  const flags = ['--workload', 'register', '--nemesis', 'none', '--rate', '100', '--time-limit', '2s', '--json'];
  const { stdout } = await start(['run', '--system', 'system.yaml', '--store', join(root, 'store'), ...flags], {
    cwd: project,
    env: { TMPDIR: temporary, FAULTLINE_TRACER: tracer },
  }).ended;
  expect(readFileSync(join(project, 'seed'))).toEqual(Buffer.alloc(seedBytes));
  const { verdict, why } = JSON.parse(stdout);
  return `${verdict}: ${why}`;
}

describe.runIf(hasNamespaces)('in the view', () => {
  test.for([
    ['maps a database of the project', mapping, {}],
    ['writes through a hard link of the project', otherLink('link'), { link: 'link', seedBytes: 4001 }],
    ['saves through TMPDIR', renaming('None'), {}],
    ['saves through a shared temporary directory', renaming("'../tmp'"), { sharesTemporary: true }],
  ] as const)('a server passes that %s', async ([, storage, options]) => {
    expect(await verdictOf(storage, options)).toMatch(/^pass/);
  });

  test.for([
    ['a read-only mapping of', briefMapping, { seedBytes: 4001 }],
    ['misses later writes', mapping, { seedBytes: 4001, tracer: 'off' }],
    ['its other hard links', otherLink('../link'), { link: '../link' }],
    ['cannot rename', renaming("'../tmp'"), {}],
  ] as const)('a run is undecided with the message: %s', async ([message, storage, options]) => {
    expect(await verdictOf(storage, options)).toMatch(new RegExp(`^undecided: .*private view.*${message}`));
  });

  test('a lost write is a violation, although the server maps a file that it changes, and logs EBUSY', async () => {
    const losing = `os.open('seed', os.O_WRONLY); print('queue: EBUSY', flush=True); save = lambda data: None`;
    expect(await verdictOf(`${mapping}\n${losing}`)).toMatch(/^violation/);
  });
});
