import { type ClientAddress, defineConfig, defineSystem, type Json } from 'faultline';
import { Agent, fetch } from 'undici';

function clientOf({ host, port, tls = {}, secrets }: Partial<ClientAddress>) {
  const dispatcher = new Agent({ connect: { ca: tls.ca, cert: tls.certificate, key: tls.key } });
  return async (method: string, path: string, body: string | null = null) => {
    const headers = { authorization: String(secrets?.token) };
    const response = await fetch(`https://${host}:${port}${path}`, { method, body, headers, dispatcher });
    if (!response.ok) throw new Error(`HTTP ${response.status}: ${await response.text()}`);
    return (await response.json()) as Record<string, Json>;
  };
}

const sealed = defineSystem({
  name: 'sealed',
  nodes: 1,
  directory: import.meta.dirname,
  tls: { generate: true },
  start: ({ host, port, directory, configDirectory, tls }) => ({
    command: ['node', 'sealed.mjs', `${configDirectory}/sealed.json`],
    environment: { HOST: host },
    files: { 'sealed.json': { port, directory, tls } },
  }),
  async bootstrap({ nodes, tls, saveSecrets }) {
    saveSecrets(await clientOf({ ...nodes[0], tls: tls! })('POST', '/init'));
  },
  afterStart: async ({ node, client, secrets }, { nodes }) =>
    nodes.some(({ name }) => name === node) && (await client())('POST', '/unseal', String(secrets?.key)),
  // A tenth of the reads fail on purpose, so that the history has an error with the token.
  allowDoubts: ['outage'],
  connect: clientOf,
  status: async (call) => (await call('GET', '/')) === null,
  operations: {
    read: (call, { key }) => call('GET', Math.random() < 0.1 ? '/refused' : `/kv/${key}`),
    write: (call, { key, value }) => call('PUT', `/kv/${key}`, JSON.stringify(value)),
  },
});

export default defineConfig({ systems: [sealed] });
