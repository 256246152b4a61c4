import { formOf, type OperationName } from '../operation-forms.ts';

export type StartingFile = { readonly name: string; readonly operations: readonly OperationName[] } & (
  | /** The program and arguments that start a node. May contain `{{templates}}`. */ {
      readonly command: readonly string[];
    }
  | /** The lines inside the field `compose`. */ { readonly compose: readonly string[] }
);

/** A complete, valid starter file for a system that accepts JSON. Its comments point out what to adapt. */
export function startingFile({ name, operations, ...nodes }: StartingFile): string {
  return `# Describes ${name} for faultline. Text in {{ }} and the values of when, ok, failed, ready and leads are JSONata.
# To check this file: npx faultline system check THIS-FILE${'compose' in nodes ? ' --environment compose' : ''}
name: ${/^\d|^(true|false|null)$/.test(name) ? `'${name}'` : name}
summary: a one-line description

${'compose' in nodes ? ['compose:', ...nodes.compose].join('\n  ') : startSection(nodes.command)}

# Checks whether a node is ready for clients. Optional: \`leads\`, whether it considers itself the leader.
status:
  request: { method: GET, path: / }
  ready: status = 200

operations:
${operations.map(section).join('\n')}
# For all operations: which responses mean that an operation did not happen and never will. If in doubt, omit them: a
# response that matches no rule is unknown, which is always safe. A timeout is never a failure.
answers:
  - when: status in [400, 404]
    failed: body
`;
}

const startSection = (command: readonly string[]): string => `start:
  # Starts one node, in this file's directory. It can use node, nodes (each with name and peer, its address for the
  # others), host, address, clientPort, peerPort, directory (its own, empty at first) and cluster. \`ports: [raft]\` adds
  # another port between nodes: this one listens on {{ports.raft}}, the first one is reached at {{nodes[0].addresses.raft}}.
  command:
${command.map((word) => `    - ${JSON.stringify(word)}`).join('\n')}`;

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
