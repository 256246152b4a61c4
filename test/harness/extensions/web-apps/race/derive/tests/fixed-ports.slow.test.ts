import { once } from 'node:events';
import { type AddressInfo, createServer } from 'node:net';
import { expect, onTestFinished, test, vi } from 'vitest';
import { FixedPorts } from '../../../../../../../harness/extensions/web-apps/race/derive/tests/fixed-ports.ts';
import { topologyOf } from '../../../../../../../system-under-test/define/roles.ts';

const proxyPort = 9;
const portsOf = async (app: number, admin: number) =>
  (await FixedPorts.of(topologyOf({ app: { fixedPort: app }, admin: { fixedPort: admin } }, 'app'), proxyPort))!;

test("only the fixed ports of this machine are redirected, and another role's is refused", async () => {
  const ports = await portsOf(3000, 4000);
  for (const host of ['127.0.0.1', '::1', '0.0.0.0'])
    expect(ports.redirect({ host, port: 3000 })).toEqual({ ipv4Port: proxyPort });
  expect(ports.redirect({ host: '192.0.2.1', port: 3000 })).toBeUndefined();
  expect(ports.redirect({ host: '127.0.0.1', port: 3001 })).toBeUndefined();
  expect(ports.redirect({ host: '127.0.0.1', port: 4000 })).toBe('refused');
  expect([...ports.notes]).toEqual([expect.stringContaining("port 4000 of 'admin'")]);
});

test.runIf(process.platform === 'linux')('a guarded, untraced command needs consent for a used port', async () => {
  const server = createServer().listen(0, '127.0.0.1');
  onTestFinished(() => void server.close());
  onTestFinished(() => void vi.unstubAllEnvs());
  await once(server, 'listening');
  const { port } = server.address() as AddressInfo;
  const ports = await portsOf(port, port);
  expect(() => ports.onUntraced('it may use sudo', true)).toThrow("They would reach a server that is not the run's");
  const unguarded = await portsOf(port, port);
  unguarded.onUntraced('it may use sudo', false);
  expect([...unguarded.notes]).toEqual([expect.stringContaining("they reach a server that is not the run's")]);
  vi.stubEnv('FAULTLINE_ALLOW_OUTSIDE', 'all');
  ports.onUntraced('it may use sudo', true);
  expect([...ports.notes]).toEqual([expect.stringContaining(`port ${port} cannot be recorded`)]);
});
