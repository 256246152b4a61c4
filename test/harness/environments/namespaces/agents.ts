import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { connect } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { onTestFinished } from 'vitest';
import { systemNamed } from '../../../../harness/config/systems.ts';
import { localEnvironment } from '../../../../harness/environments/local/local.ts';
import { findNamespaceTools, NamespaceTools } from '../../../../harness/environments/processes/namespace-tools.ts';

/** In CI, the tests fail instead of being skipped. */
export const hasNamespaces = process.env.CI !== undefined || (await findNamespaceTools()) instanceof NamespaceTools;

/** Starts three nodes of `agent.py` in namespaces. `fields` are added to `start`. */
export async function startAgents(fields: object = {}) {
  const directory = mkdtempSync(join(tmpdir(), 'faultline-test-'));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const command = ['python3', '-BS', join(import.meta.dirname, 'agent.py'), '{{host}}', '{{clientPort}}'];
  const read = { request: { path: '/' }, answers: [{ when: 'status = 200', ok: 'body' }] };
  const file = join(directory, 'agents.yaml');
  writeFileSync(
    file,
    JSON.stringify({ name: 'agents', summary: 'agents', start: { command, ...fields }, operations: { read } }),
  );
  const plan = { system: systemNamed(file), nodes: ['n1', 'n2', 'n3'], options: {}, bugs: [], seed: 1 };
  const where = { runDirectory: directory, storeDirectory: directory };
  const running = await localEnvironment().start(
    { ...plan, ...where, clientProcesses: 0, network: { prefersNamespaces: true } },
    new AbortController().signal,
  );
  onTestFinished(() => running.stop());
  const addressOf = (node: string) => running.cluster.addressOf!(node)!;
  async function on(node: string, code: string) {
    return JSON.parse(await text(connect(addressOf(node)).end(code)));
  }
  return { running, cluster: running.cluster, addressOf, on, directory };
}
