import { mkdirSync, truncateSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { capabilitiesUsedBy } from '../../../../harness/config/fault-settings.ts';
import { systemNamed } from '../../../../harness/config/systems.ts';
import { tracedCallsFor } from '../../../../harness/config/traced-calls.ts';
import { dataDirectoryOf } from '../../../../harness/environments/compose/tracing-overrides.ts';
import { listDirectory } from '../../../../harness/environments/docker/copied-directory.ts';
import { resolveUser } from '../../../../harness/environments/docker/inside/image-user.ts';
import { privilegesFor } from '../../../../harness/environments/docker/parts/may-use.ts';
import { commandIn, portWarning } from '../../../../harness/environments/docker/user-image.ts';
import { proxyBuildArguments } from '../../../../harness/environments/engine/context.ts';
import { isAttachedTo } from '../../../../harness/environments/engine/own-network.ts';
import { failureIn } from '../../../../harness/environments/engine/progress.ts';
import { defaults, plan } from '../../../../harness/run/plan.ts';
import { startSchema } from '../../../../system-under-test/define/start-fields.ts';
import { scratchDirectory } from '../tracer/traced.ts';

const imageStore = join(import.meta.dirname, '../../../testdata/image-store/store.yaml');
const passwd = 'root:x:0:0::/root:/bin/sh\napp:x:70:71::/home/app:/bin/sh\n';
const groups = 'root:x:0:app,other\napp:x:71:\n';

test.each([
  ['app', { uid: 70, gid: 71, groups: [71, 0], home: '/home/app' }],
  ['70:5', { uid: 70, gid: 5, groups: [5], home: '/home/app' }],
  ['65532', { uid: 65532, gid: 0, groups: [0], home: '/' }],
])('USER %s', (user, ids) => expect(resolveUser(user, passwd, groups)).toEqual(ids));

test('an unknown user is not root', () => expect(() => resolveUser('ap', passwd, groups)).toThrow("no user 'ap'"));

test.each([
  [false, { arguments: [] }, ['/entry', 'serve']],
  [false, { program: '--port', arguments: ['1'] }, ['/entry', '--port', '1']],
  [true, { program: '/other', arguments: [] }, ['/other']],
])('with an entrypoint of its own (%s), %j becomes %j', (replacesEntrypoint, given, words) => {
  const config = { Entrypoint: ['/entry'], Cmd: ['serve'], Env: ['A=1=2', 'B=1'] } as never;
  const command = commandIn({ name: 'x', config }, { replacesEntrypoint }, { ...given, environment: { B: '2' } });
  expect(command).toEqual({ program: words[0], arguments: words.slice(1), environment: { A: '1=2', B: '2' } });
});

test.each([
  [{}, "one of 'command', 'image' and 'build'"],
  [{ image: 'a', build: '.' }, "cannot be combined with 'image'"],
  [{ command: ['a'], directory: '/a' }, "needs 'image' or 'build'"],
  [{ command: ['a'], files: { '/etc/a': '' } }, 'expected a relative path'],
  [{ image: 'a', directory: '/' }, 'expected an absolute path'],
])('start %j is refused', (given, message) => expect(() => startSchema.parse(given)).toThrow(message));

test.each(['local', 'simulated'])('an image is refused in the environment %s', (environment) => {
  const request = {
    ...defaults,
    system: imageStore,
    workload: 'register',
    environment,
    seed: 1,
    bugs: [],
    options: {},
  };
  expect(() => plan(request)).toThrow('needs --environment docker');
});

test.each([
  ['etcd', 'kill,pause', []],
  ['etcd', 'partition', ['firewall']],
  ['etcd', 'clock', ['ptrace']],
  ['etcd', 'power', ['loopDisk']],
  ['raft-kv', 'clock,slow-disk,link', []],
  [imageStore, 'power,disk', ['ptrace']],
])('%s under %s asks for %j', (name, nemesis, expected) => {
  const system = systemNamed(name);
  const traced = tracedCallsFor(nemesis, system, ['n1']);
  const privileges = privilegesFor({ system, traced, faults: { usedCapabilities: capabilitiesUsedBy(nemesis) } });
  expect(Object.entries(privileges).flatMap(([privilege, isNeeded]) => (isNeeded ? privilege : []))).toEqual(expected);
});

test.each([
  ['br-0123456789ab', '02:00', '172.18.0.1/16', true],
  ['eth1', '02:42', '172.18.0.5/16', true],
  ['vpn0', 'aa:bb', '172.18.0.5/16', false],
])("the interface %s with %s and %s is on the engine's network: %s", (name, mac, cidr, expected) => {
  const network = { Id: '0123456789abcdef', Containers: { a: { MacAddress: '02:42', IPv4Address: '172.18.0.5/16' } } };
  expect(isAttachedTo(network as never, { [name]: [{ mac, cidr } as never] })).toBe(expected);
});

test('only a volume that no other node writes is taken for the data directory', () => {
  const mount = (Type: string, Source: string) => ({ Type, Source, Destination: `/${Source}`, RW: true }) as never;
  const first = { Mounts: [mount('volume', 'own'), mount('volume', 'shared')] };
  const second = { Mounts: [mount('bind', 'sources'), mount('volume', 'shared')] };
  const all = [first, second];
  expect(all.map((one) => dataDirectoryOf(one, all, undefined))).toEqual(['/own', undefined]);
  expect(() => dataDirectoryOf(first, all, '/shared')).toThrow('several nodes write');
});

test('a copy omits the store and Git, and has a limit', () => {
  const root = scratchDirectory();
  for (const name of ['.git', 'store', 'src']) {
    mkdirSync(join(root, name));
    writeFileSync(join(root, name, 'file'), '');
  }
  expect([...listDirectory(root, join(root, 'store'))!.keys()]).toEqual(['src', 'src/file']);
  truncateSync(join(root, 'src/file'), 2 ** 29);
  expect(listDirectory(root, '')).toBeUndefined();
});

test("a build gets the CLI's proxies, and its failure quotes its output", () => {
  const DOCKER_CONFIG = scratchDirectory();
  const httpProxy = 'http://proxy.test:3128';
  writeFileSync(join(DOCKER_CONFIG, 'config.json'), JSON.stringify({ proxies: { default: { httpProxy } } }));
  expect(proxyBuildArguments({ DOCKER_CONFIG })).toEqual({ http_proxy: httpProxy, HTTP_PROXY: httpProxy });
  const lines = [{ stream: 'E: no mirror\n' }, { errorDetail: { message: 'code 100' } }];
  expect(failureIn(lines)).toBe('code 100; its output ends with: E: no mirror');
});

test.each([
  [4000, 'serve', false],
  [8000, '--listen=0.0.0.0:8000', false],
  [8000, '--peer=172.18.0.2:8000', true],
])('the client port %i with the argument %s gets a warning: %s', (port, word, warns) => {
  const image = { name: 'x', config: { ExposedPorts: { '4000/tcp': {} } } as never };
  expect(portWarning(image, port, { arguments: [word] }) !== undefined).toBe(warns);
});
