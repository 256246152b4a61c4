import { defaultWatchWithinMs } from '../../system-under-test/contract/watch.ts';
import { formOf, type OperationName } from '../../system-under-test/define/operation-forms.ts';

/** A complete, valid starter config for a system that accepts JSON over HTTP. Its comments point out what to adapt. */
export const startingConfig = (
  operations: readonly OperationName[],
  workload: string,
): string => `import { defineConfig, defineSystem, didNotHappen${operations.includes('feed-watch') ? ', type WatchMessage' : ''} } from 'faultline';
// Use any client from npm, or your own: import { createClient } from 'redis';

const myStore = defineSystem({
  name: 'my-store',
  // nodes: 1, // for a standalone server
  // The command that starts one node and stays in the foreground. It can also use \`node\`, \`nodes\`, \`peers\` and \`cluster\`.
  start: ({ host, port, directory }) => ['./server', '--bind', host, '--port', port, '--data', directory],
  // Return a connected client here, and close it in \`close\`.
  connect: ({ host, port }) => \`http://\${host}:\${port}\`,
${operations.includes('feed-watch') ? guarantees : ''}  operations: {
${operations.map(operation).join('\n')}
  },
});

/** An error means that the operation may have happened, which is always safe. \`didNotHappen\` means that it never will. */
async function call<Result>(url: string, operation: string, args: object): Promise<Result> {
  const response = await fetch(\`\${url}/\${operation}\`, { method: 'POST', body: JSON.stringify(args) });
  if (response.status === 400) throw didNotHappen(await response.text());
  if (!response.ok) throw new Error(\`HTTP \${response.status}\`);
  return (await response.json()) as Result;
}
${operations.includes('feed-watch') ? streamFunction : ''}
export default defineConfig({
  systems: [myStore],
  campaign: { workloads: '${workload}', nemeses: ['none', 'partition', 'kill'] },
});
`;

const guarantees = `  // What the feed guarantees; these are the defaults. Remove feed-delete, feed-batch or feed-compact if it lacks them.
  watch: { order: 'total', duplicates: false, latestOnly: false, atomic: true, resumable: true, withinMs: ${defaultWatchWithinMs} },
`;

const streamFunction = `
/** Reads a response with one JSON message per line. \`signal\` is aborted when the subscription ends. */
async function* stream(url: string, args: object, signal: AbortSignal): AsyncGenerator<WatchMessage> {
  const response = await fetch(\`\${url}/feed-watch\`, { method: 'POST', body: JSON.stringify(args), signal });
  if (!response.ok) throw new Error(\`HTTP \${response.status}\`);
  const decoder = new TextDecoder();
  let partial = '';
  for await (const chunk of response.body!) {
    const lines = (partial + decoder.decode(chunk, { stream: true })).split('\\n');
    partial = lines.pop()!;
    for (const line of lines) if (line.trim() !== '') yield JSON.parse(line) as WatchMessage;
  }
}
`;

function operation(name: OperationName): string {
  const { summary, gives } = formOf(name);
  const plain = /^\w+$/.test(name) ? name : `'${name}'`;
  const body =
    name === 'feed-watch'
      ? '(url, args, { signal }) => stream(url, args, signal)'
      : `(url, args) => call(url, '${name}', args)`;
  return `    // ${summary}${gives === undefined ? '' : `; returns ${gives}`}
    ${plain}: ${body},`;
}
