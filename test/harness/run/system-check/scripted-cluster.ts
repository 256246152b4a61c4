/** A key-value store behind a scripted transport, on which the checks of a system file run in virtual time. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { failedReply, type Reply, type Transport } from '../../../../harness/client/transport.ts';
import { systemNamed } from '../../../../harness/config/systems.ts';
import type { RunningCluster } from '../../../../harness/environments/cluster/environment.ts';
import { checkRunningCluster, type Finding } from '../../../../harness/run/system-check/check-system.ts';
import type { HttpRequest, HttpResponse } from '../../../../system-under-test/contract/http.ts';
import type { Json } from '../../../../system-under-test/contract/json.ts';
import type { System } from '../../../../system-under-test/contract/system.ts';
import { VirtualTime } from '../../../support/virtual-time.ts';

export const leader = 'n2';

export interface Script {
  readonly nodes?: readonly string[];
  /** Replaces the store's response. `serve` performs the request. */
  readonly respond?: (request: Received, serve: () => HttpResponse) => HttpResponse | undefined;
  /** A client can send nothing until the node has responded to its handshake, as with TLS. */
  readonly handshake?: 'per-connection' | 'per-request';
  /** A proxy accepts the connections of a dead node, and resets them. */
  readonly resetsWhenDead?: boolean;
}

interface Received extends HttpRequest {
  readonly node: string;
  readonly key: string;
  readonly hasMajority: boolean;
}

/** The lists are the lines to insert. */
export const storeFile = ({ status = [] as string[], first = [] as string[], shared = [] as string[] } = {}): string =>
  [
    'name: store',
    'summary: a store',
    'start: { command: [store] }',
    'status:',
    '  request: { path: /status }',
    ...status,
    'operations:',
    '  write:',
    "    request: { method: PUT, path: '/kv/{{key}}', body: { value: '{{value}}' } }",
    '    answers:',
    ...first.map((line) => `    ${line}`),
    '      - { when: status = 200, ok: true }',
    '  read:',
    "    request: { path: '/kv/{{key}}' }",
    '    answers:',
    ...first.map((line) => `    ${line}`),
    '      - { when: status = 200, ok: body.value }',
    ...(shared.length === 0 ? [] : ['answers:', ...shared]),
  ].join('\n');

export function systemOf(file: string): System {
  const directory = mkdtempSync(join(tmpdir(), 'faultline-test-'));
  try {
    writeFileSync(join(directory, 'store.yaml'), file);
    return systemNamed(join(directory, 'store.yaml'));
  } finally {
    rmSync(directory, { recursive: true });
  }
}

export async function findingsOf(file: string, script: Script): Promise<Finding[]> {
  const system = systemOf(file);
  const time = new VirtualTime();
  const findings: Finding[] = [];
  const running = scriptedCluster(system, script);
  await time.run(
    checkRunningCluster({ system, running, series: '465e4a88', time, onFinding: (one) => findings.push(one) }),
  );
  return findings;
}

export const mistakesIn = (findings: readonly Finding[]): string[] =>
  findings.flatMap(({ mistake }) => mistake?.message ?? []);

function scriptedCluster({ health }: System, script: Script): RunningCluster {
  const { nodes = ['n1', leader, 'n3'], respond, handshake, resetsWhenDead } = script;
  const data = new Map<string, Json>();
  const stopped = new Map<string, 'dead' | 'paused'>();
  const roleOf = (node: string) => (node === leader ? 'leader' : 'follower');

  function handle(node: string, request: HttpRequest): HttpResponse {
    if (request.path === '/status') return { status: 200, body: { id: node, role: roleOf(node), term: 1 } };
    const key = request.path.slice('/kv/'.length);
    const serve = (): HttpResponse => {
      if (request.method === 'PUT') data.set(key, (request.body as { value: Json }).value);
      return { status: 200, body: { value: data.get(key) ?? null } };
    };
    return respond?.({ ...request, node, key, hasMajority: stopped.size < nodes.length / 2 }, serve) ?? serve();
  }

  function transport(): Transport {
    const connected = new Set<string>();
    return {
      async send(node, request): Promise<Reply> {
        if (stopped.get(node) === 'dead') return failedReply(resetsWhenDead ? 'reset' : 'refused', 'dead');
        if (stopped.has(node))
          return failedReply(handshake !== undefined && !connected.has(node) ? 'connect-timeout' : 'timeout', 'paused');
        if (handshake === 'per-connection') connected.add(node);
        return { kind: 'response', ...handle(node, request) };
      },
      close: async () => undefined,
    };
  }

  const processes = {
    kill: async (node: string) => void stopped.set(node, 'dead'),
    pause: async (node: string) => void stopped.set(node, 'paused'),
    start: async (node: string) => void stopped.delete(node),
    resume: async (node: string) => void stopped.delete(node),
  };
  return {
    cluster: { nodes, processes, leader: async () => (health.hasLeader ? leader : undefined) },
    transport,
    status: async (id: string) => ({ id, ...(health.hasLeader && { role: roleOf(id) }) }),
    crashes: () => [],
    infrastructureError: () => undefined,
  } as unknown as RunningCluster;
}
