/** etcd with each kind of action: `list` and `add` are functions, `remove` is a command, and `transfer` a request. */
import { defineConfig, defineSystem } from 'faultline';

async function post<Result>(url: string, body: object = {}): Promise<Result> {
  const response = await fetch(url, { method: 'POST', body: JSON.stringify(body) });
  if (!response.ok) throw new Error(await response.text());
  return (await response.json()) as Result;
}

const encode = (text: string) => Buffer.from(text).toString('base64');
const postScript = 'fetch(process.argv[1], { method: "POST", body: JSON.stringify({ ID: process.argv[2] }) })';

const etcd = defineSystem({
  name: 'etcd-actions',
  ports: 2,
  options: { removal: { summary: 'the route that removes a member', default: 'remove', values: ['remove', 'list'] } },
  start: ({ node, host, port, peerPort, address, directory, nodes, joins }) => [
    'etcd',
    `--name=${node}`,
    `--data-dir=${directory}`,
    `--listen-client-urls=http://${host}:${port}`,
    `--advertise-client-urls=http://${host}:${port}`,
    `--listen-peer-urls=http://${host}:${peerPort}`,
    `--initial-advertise-peer-urls=http://${address}`,
    `--initial-cluster=${nodes.map((one) => `${one.name}=http://${one.address}`)}`,
    `--initial-cluster-state=${joins ? 'existing' : 'new'}`,
    '--strict-reconfig-check=false',
  ],
  connect: ({ host, port }) => `http://${host}:${port}/v3`,
  async status(url) {
    const status = await post<{ leader?: string; header: Record<string, string> }>(`${url}/maintenance/status`);
    return status.leader !== undefined && { leads: status.leader === status.header.member_id };
  },
  operations: {
    async read(url, { key }) {
      const { kvs } = await post<{ kvs?: [{ value: string }] }>(`${url}/kv/range`, { key: encode(key) });
      return kvs ? JSON.parse(Buffer.from(kvs[0].value, 'base64').toString()) : null;
    },
    write: (url, { key, value }) => post(`${url}/kv/put`, { key: encode(key), value: encode(JSON.stringify(value)) }),
  },
  members: {
    list: async ({ client }) => post(`${await client()}/cluster/member/list`),
    voters: 'body.members{$substringAfter(peerURLs[0], "//"): ID}',
    remove: {
      command: [
        'node',
        '-e',
        postScript,
        'http://{{host}}:{{port}}/v3/cluster/member/{{options.removal}}',
        '{{member}}',
      ],
    },
    add: async ({ client }, { peer }) => post(`${await client()}/cluster/member/add`, { peerURLs: [`http://${peer}`] }),
    transfer: { method: 'POST', path: '/v3/maintenance/transfer-leadership', body: { targetID: '{{member}}' } },
    timeout: '5s',
  },
});

export default defineConfig({ systems: [etcd] });
