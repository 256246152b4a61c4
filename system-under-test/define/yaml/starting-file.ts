import { formOf, type OperationName } from '../operation-forms.ts';

export type StartingFile = { readonly name: string; readonly operations: readonly OperationName[] } & (
  | /** The program and arguments that start a node. May contain `{{templates}}`. */ {
      readonly command: readonly string[];
    }
  | /** The lines inside the field `start`. */ { readonly image: readonly string[] }
  | /** The lines inside the field `compose`. */ { readonly compose: readonly string[] }
);

/** A complete, valid starter file for a system that accepts JSON. Its comments point out what to adapt. */
export function startingFile({ name, operations, ...nodes }: StartingFile): string {
  return `# Describes ${name} for faultline. Text in {{ }} and the values of when, ok, failed, ready and leads are JSONata.
# To check this file: npx faultline system check THIS-FILE${'compose' in nodes ? ' --environment compose' : ''}
name: ${/^\d|^(true|false|null)$/.test(name) ? `'${name}'` : name}
summary: a one-line description

${'command' in nodes ? startSection(nodes.command) : draftedSection(nodes)}

# Checks whether a node is ready for clients. Optional: \`leads\`, whether it considers itself the leader.
status:
  request: { method: GET, path: / }
  ready: status = 200
  # applied: body.appliedIndex # compares the replicas; with it, \`digest\` is a hash of the state at that index

# Optional; see node_modules/faultline/docs/reference/system-file-rules.md. Clients follow redirects to other nodes.
${'compose' in nodes ? ownCertificates : generatedCertificates}
# bootstrap: [{ method: POST, path: /init, secrets: { token: body.token } }] # forms the cluster, once
# afterStart: [{ method: POST, path: /unseal }] # runs after every start of a node
# repair: [{ method: POST, path: /rejoin }] # what an operator does for each node once the faults are healed
# headers: { authorization: 'Bearer {{secrets.token}}' }
# progress: { within: 10s } # a longer outage of the healthy nodes is a violation
# logErrors: ['panic: '] # so is a line of a node's log that matches
# requestIds: { operations: [], rememberedFor: 10m } # list the operations that pass {{requestId}}; they are sent again

${operationsSection(operations)}`;
}

/** A placeholder request for each operation, and the rules for all responses. */
export const operationsSection = (operations: readonly OperationName[]): string => `operations:
${operations.map(section).join('\n')}
# For all operations: which responses mean that an operation did not happen and never will. If in doubt, omit them: a
# response that matches no rule is unknown, which is always safe. A timeout is never a failure.
answers:
  - when: status in [400, 404]
    failed: body
`;

const draftedSection = (nodes: Record<'compose', readonly string[]> | Record<'image', readonly string[]>): string =>
  ('compose' in nodes ? ['compose:', ...nodes.compose] : ['start:', ...nodes.image]).join('\n  ');

const startSection = (command: readonly string[]): string => `start:
  # Starts one node, in this file's directory. It can use node, peer, nodes (each with name and peer, its address for the
  # others), host, address, clientPort, peerPort, directory (its own, empty at first) and cluster. \`ports: [raft]\` adds
  # another port between nodes: this one listens on {{ports.raft}}, the first one is reached at {{nodes[0].addresses.raft}}.
  command:
${command.map((word) => `    - ${JSON.stringify(word)}`).join('\n')}
  # files: { server.conf: 'port {{clientPort}}' } # configuration files, written to {{configDirectory}}
  # direct: true # if nodes must advertise the addresses that they listen on, instead of peer
  # nodes: 1 # for a server without replicas`;

const generatedCertificates =
  '# tls: { generate: true } # clients use HTTPS; each node gets the paths tls.ca, tls.certificate and tls.key';
const ownCertificates = '# tls: { ca: ca.pem } # clients use HTTPS, and trust this authority';

const watchSection = `  feed-watch:
    request:
      path: '/feed-watch?prefix={{$encodeUrlComponent(prefix)}}'
      headers: { last-event-id: '{{after != null ? after}}' } # omitted if it has no value
    format: sse # or json-lines, or websocket
    # The first matching rule applies. Besides events, a rule can have progress, created, cancelled or ignore.
    messages:
      - when: event = "message"
        events: '{"position": id, "key": body.key, "value": body.value}'
`;

function section(name: OperationName): string {
  const { summary, arguments: known, gives } = formOf(name);
  if (name === 'feed-watch') return `  # ${summary}.\n${watchSection}`;
  const body = known.map((argument) => `${argument}: '{{${argument}}}'`).join(', ');
  return `  # ${summary}.
${gives === undefined ? '' : `  # Result (ok): ${gives}.\n`}  ${name}:
    request:
      method: POST
      path: /${name}
      body: { ${body} }
    answers:
      - when: status = 200
        ok: ${gives === undefined ? 'true' : 'body'}
`;
}
